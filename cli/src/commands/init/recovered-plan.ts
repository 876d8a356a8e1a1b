import { readdirSync } from "node:fs";
import { join } from "node:path";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import type { Terminal } from "../../terminal.ts";
import type { ClusterPlan } from "./cluster-plan.ts";
import type { ConfigurationFile } from "./configuration-file.ts";
import { ADMIN_FOLDER, CONFIGURATION_FILE, PLAN_FILE } from "./layout.ts";
import { configurationOf } from "./node-folder.ts";
import { type PlannedNode, parseNodes } from "./planned-nodes.ts";

/**
 * Reconstructs a lost plan from the configurations in the nodes' folders. A node without a folder counts as
 * removed, with a warning.
 *
 * @throws CommandFailure (usage) if there is no such folder.
 */
export async function planInNodeFolders(dir: string, terminal: Terminal): Promise<ClusterPlan> {
  const files = new Map<string, ConfigurationFile>();
  for (const name of readdirSync(dir).sort()) {
    const file = await configurationOf(dir, name);
    if (file?.options.get("name") === name) files.set(name, file);
  }
  const [first] = files.values();
  if (first === undefined) {
    throw new CommandFailure(
      exitCode.usage,
      `there is no ${join(dir, ADMIN_FOLDER, PLAN_FILE)}, and no node's folder with a ${CONFIGURATION_FILE} next to it: see \`quorate runbook lost-admin-folder\``,
    );
  }
  // The files may be of different ages. Each is trusted for its own node's address.
  const present = [...files].flatMap(
    ([name, file]) => listedIn(file).find((node) => node.name === name) ?? [],
  );
  const founders = nodesIn(first, "initial-cluster").map(
    (founder) => present.find(({ name }) => name === founder.name) ?? founder,
  );
  const absent = new Set(
    [...files.values()]
      .flatMap(listedIn)
      .map(({ name }) => name)
      .filter((name) => !files.has(name)),
  );
  if (absent.size > 0) {
    terminal.error(
      `quorate: ${dir} has no folder for ${[...absent].join(", ")}, taken as removed. For a node that is still a member, copy its folder there, delete ${join(dir, ADMIN_FOLDER, PLAN_FILE)}, and repeat this command`,
    );
  }
  return {
    clusterToken: first.options.get("cluster-token") ?? "",
    founders,
    added: present.filter((node) => !founders.includes(node)),
    removed: founders.map(({ name }) => name).filter((name) => absent.has(name)),
    hosts: [],
    backupDir: first.options.get("backup-dir") ?? "",
  };
}

/** @throws CommandFailure (usage) unless the file has the cluster's token and founders. */
export function checkSameCluster(file: ConfigurationFile, plan: ClusterPlan): void {
  const namesOf = (nodes: readonly PlannedNode[]): string =>
    nodes
      .map(({ name }) => name)
      .sort()
      .join();
  const hasFounders = namesOf(nodesIn(file, "initial-cluster")) === namesOf(plan.founders);
  if (hasFounders && file.options.get("cluster-token") === plan.clusterToken) return;
  throw new CommandFailure(
    exitCode.usage,
    `${file.path} belongs to another cluster: it should have the cluster-token ${plan.clusterToken}, and ${namesOf(plan.founders)} as initial-cluster. Correct it, or move that folder away`,
  );
}

function listedIn(file: ConfigurationFile): PlannedNode[] {
  return [...nodesIn(file, "initial-cluster"), ...nodesIn(file, "added-members")];
}

function nodesIn(file: ConfigurationFile, option: string): PlannedNode[] {
  const text = file.options.get(option) ?? "";
  return text === "" ? [] : parseNodes([text]);
}
