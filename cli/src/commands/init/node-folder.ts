import { existsSync } from "node:fs";
import { join } from "node:path";
import { CommandFailure } from "../../errors/command-failure.ts";
import { writePrivateFile } from "../../files/new-folders.ts";
import type { Terminal } from "../../terminal.ts";
import { hasHost, readHosts } from "../cert/hosts.ts";
import { issueForNode, NODE_DAYS } from "../cert/node-certificates.ts";
import { type ClusterPlan, nodesOf } from "./cluster-plan.ts";
import { ConfigurationFile } from "./configuration-file.ts";
import { ADMIN_FOLDER, CONFIGURATION_FILE, ENVIRONMENT_FILE } from "./layout.ts";
import { nodeConfiguration, unitEnvironment } from "./node-configuration.ts";
import type { PlannedNode } from "./planned-nodes.ts";

/** A cluster, and the directory with its folders. */
export interface PlannedFolders {
  readonly dir: string;
  readonly plan: ClusterPlan;
}

/** The options that list the members, which no node may have its own values for. */
const MEMBER_OPTIONS = ["initial-cluster", "added-members"];
/** The options that hold a node's addresses. */
const ADDRESS_OPTIONS = ["client-listen", "client-advertise", "peer-listen", "http-listen"];

/** Reads the configuration in a node's folder; undefined if there is none. @throws CommandFailure (usage). */
export async function configurationOf(dir: string, name: string): Promise<ConfigurationFile | undefined> {
  const path = join(dir, name, CONFIGURATION_FILE);
  return existsSync(path) ? await ConfigurationFile.read(path) : undefined;
}

/** Writes the configuration and the environment file of a folder that has no configuration yet. */
export function writeConfiguration(node: PlannedNode, { dir, plan }: PlannedFolders): void {
  writePrivateFile(join(dir, node.name, CONFIGURATION_FILE), nodeConfiguration(node, plan));
  const environment = join(dir, node.name, ENVIRONMENT_FILE);
  if (!existsSync(environment)) writePrivateFile(environment, unitEnvironment);
}

/** How a node's configuration changes. */
export interface Revision {
  /** The node, with the address for which the file was written. */
  readonly before: PlannedNode;
  readonly after: PlannedNode;
  readonly plan: ClusterPlan;
  /** Options that get the plan's values, besides the lists of members. */
  readonly reset: readonly string[];
}

/**
 * Brings a configuration up to date. If the node has moved, an address that the operator has changed is left
 * as it is, with a warning: only the operator knows what it should become.
 */
export async function reviseConfiguration(
  file: ConfigurationFile,
  { before, after, plan, reset }: Revision,
  terminal: Terminal,
): Promise<void> {
  const [old, fresh] = [await generated(before, plan), await generated(after, plan)];
  const isGenerated = (option: string): boolean =>
    [old, fresh].some(({ options }) => options.get(option) === file.options.get(option));
  const adopted = [...MEMBER_OPTIONS, ...reset, ...ADDRESS_OPTIONS.filter(isGenerated)];
  const changed = adopted.filter((option) => file.options.get(option) !== fresh.options.get(option));
  for (const option of changed) file.adopt(option, fresh);
  if (changed.length > 0) await file.save();
  if (before.peerAddress === after.peerAddress) return;
  const [oldHost = ""] = readHosts([before.peerAddress]).hosts;
  const doubtful = [...file.options].flatMap(([option, text]) => {
    const dependsOnAddress =
      old.options.get(option) !== fresh.options.get(option) || hasHost(readHosts([text]).hosts, oldHost);
    return dependsOnAddress && !adopted.includes(option) ? [option] : [];
  });
  if (doubtful.length === 0) return;
  terminal.error(
    `quorate: ${file.path} keeps your own ${doubtful.join(", ")}: check whether that suits the new address`,
  );
}

/** Issues a node's certificates for the plan's hosts, and for every address that the node advertises. */
export async function certify(
  { name, peerAddress }: PlannedNode,
  { dir, plan }: PlannedFolders,
  dropped: readonly string[],
  terminal: Terminal,
): Promise<readonly string[]> {
  const options = (await configurationOf(dir, name))?.options;
  const advertised = ["client-advertise", "etcd-advertise"].flatMap((option) => options?.get(option) ?? []);
  const own = readHosts([peerAddress, ...advertised]).hosts.filter(
    (host) => !["0.0.0.0", "::"].includes(host),
  );
  const request = { name, hosts: [...own, ...plan.hosts], dropped, days: NODE_DAYS, force: true };
  const issued = await issueForNode(
    { ...request, dir: join(dir, ADMIN_FOLDER), machine: join(dir, name) },
    terminal,
  );
  return issued.hosts;
}

/**
 * Names the options that the operator has changed on other nodes. They are not copied to new folders, because
 * some, such as the zone, differ between nodes.
 */
export async function warnOfOwnOptions(
  { dir, plan }: PlannedFolders,
  written: readonly string[],
  terminal: Terminal,
): Promise<void> {
  const shared = [...MEMBER_OPTIONS, "cluster-token", "initial-cluster-state"];
  const own = new Set<string>();
  for (const node of written.length === 0 ? [] : nodesOf(plan)) {
    const file = await configurationOf(dir, node.name).catch(unlessUnreadable);
    const { options } = await generated(node, plan);
    for (const [option, text] of file?.options ?? []) {
      if (options.get(option) !== text && !shared.includes(option)) own.add(option);
    }
  }
  if (own.size === 0) return;
  terminal.error(
    `quorate: other nodes have your own ${[...own].join(", ")}: repeat what applies in ${written.join(", ")}`,
  );
}

/** Another node's folder may belong to the user that runs it, which must not keep a node from being added. */
function unlessUnreadable(error: unknown): undefined {
  if (error instanceof CommandFailure) return undefined;
  throw error;
}

function generated(node: PlannedNode, plan: ClusterPlan): Promise<ConfigurationFile> {
  return ConfigurationFile.parse(nodeConfiguration(node, plan), CONFIGURATION_FILE);
}
