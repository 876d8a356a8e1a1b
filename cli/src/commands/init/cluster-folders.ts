import { randomUUID } from "node:crypto";
import { copyFileSync, existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { syncPath } from "#common/sync-path";
import { tokenInFile } from "#common/variables";
import { IGNORE_FILE, ignoreNewFolder } from "../../files/git-ignore.ts";
import { fillNewFolders, writePrivateFile } from "../../files/new-folders.ts";
import { randomToken } from "../auth/random-token.ts";
import { checkAuthorities } from "../cert/files.ts";
import { distinctHosts } from "../cert/hosts.ts";
import { AUTHORITY_DAYS, createAuthorities } from "../cert/init.ts";
import { AdminContext } from "./admin-context.ts";
import { type ClusterPlan, nodesOf, readPlan, withAddedNodes, writePlan } from "./cluster-plan.ts";
import type { FoldersRequest } from "./folders-request.ts";
import { ADMIN_FOLDER, ROOT_TOKEN_FILE } from "./layout.ts";
import {
  certify,
  configurationOf,
  type PlannedFolders,
  reviseConfiguration,
  warnOfOwnOptions,
  writeConfiguration,
} from "./node-folder.ts";
import { checkNodes, type PlannedNode } from "./planned-nodes.ts";
import { sharedHosts } from "./shared-hosts.ts";

/** The files of a node to which the operator may have added the CAs of clients. */
const TRUST_FILES = ["client-ca.pem", "client-crl.pem"];

/**
 * Writes the folders of a new cluster's nodes and of its administrator. `from` is the directory of an earlier
 * cluster, whose CAs, names and options the new one takes over.
 *
 * @throws CommandFailure (usage).
 */
export async function writeNewCluster(request: FoldersRequest, from: string | undefined): Promise<void> {
  const { dir, nodes, terminal } = request;
  checkNodes(nodes);
  const admin = join(dir, ADMIN_FOLDER);
  const earlier = from === undefined ? undefined : { dir: from, plan: readPlan(join(from, ADMIN_FOLDER)) };
  if (earlier !== undefined) checkAuthorities(join(earlier.dir, ADMIN_FOLDER));
  const plan: ClusterPlan = {
    clusterToken: randomUUID(),
    founders: nodes,
    added: [],
    removed: [],
    hosts: distinctHosts([...(earlier === undefined ? [] : sharedHosts(earlier)), ...request.hosts]),
    backupDir: request.backupDir ?? earlier?.plan.backupDir ?? "",
  };
  const advice = "use --add or --update for that cluster, or another --dir for a new cluster";
  await fillNewFolders([admin, ...nodeFolders(request)], advice, async () => {
    ignoreNewFolder(admin);
    if (earlier === undefined) await createAuthorities(admin, AUTHORITY_DAYS, false);
    else copyFiles(join(earlier.dir, ADMIN_FOLDER), admin);
    // Never the earlier cluster's token, which may have been revoked.
    const token = randomToken();
    writePrivateFile(join(admin, ROOT_TOKEN_FILE), `${token}\n`);
    const unrelated: string[] = [];
    for (const node of nodes) {
      const isInherited = earlier !== undefined && (await inheritFolder(node, earlier, request, plan));
      if (!isInherited) unrelated.push(join(dir, node.name));
      await fillNodeFolder(node, { dir, plan }, earlier);
      await certify(node, { dir, plan }, [], terminal);
    }
    await writePlan(admin, plan);
    await new AdminContext(admin).create(plan, token);
    if (earlier !== undefined) await warnOfOwnOptions(earlier, unrelated, terminal);
  });
}

/** Copies the files of the earlier cluster's node with the same name. Resolves to false if there is none. */
async function inheritFolder(
  node: PlannedNode,
  earlier: PlannedFolders,
  { dir, backupDir, terminal }: FoldersRequest,
  plan: ClusterPlan,
): Promise<boolean> {
  const before = nodesOf(earlier.plan).find(({ name }) => name === node.name);
  if (before === undefined || !existsSync(join(earlier.dir, node.name))) return false;
  copyFiles(join(earlier.dir, node.name), join(dir, node.name));
  const file = await configurationOf(dir, node.name);
  if (file === undefined) return false;
  const reset = ["cluster-token", "initial-cluster-state", "root-token-file"];
  if (backupDir !== undefined) reset.push("backup-dir");
  await reviseConfiguration(file, { before, after: node, plan, reset }, terminal);
  return true;
}

/**
 * Copies a folder's files, except for root's token, and for a .gitignore, which may cover less than the new
 * folder's. A subdirectory would be a node's data.
 */
function copyFiles(from: string, to: string): void {
  for (const name of readdirSync(from)) {
    if ([ROOT_TOKEN_FILE, IGNORE_FILE].includes(name) || !statSync(join(from, name)).isFile()) continue;
    copyFileSync(join(from, name), join(to, name));
    syncPath(join(to, name));
  }
  syncPath(to);
}

/**
 * Writes the folders of further nodes, and records them in the administrator's folder. The other nodes'
 * folders stay as they are: founders that have not started yet would wait for the new nodes.
 *
 * @throws CommandFailure (usage).
 */
export async function writeAddedNodes(request: FoldersRequest): Promise<void> {
  const { dir, nodes, terminal } = request;
  const admin = join(dir, ADMIN_FOLDER);
  const before = readPlan(admin);
  const hosts = distinctHosts([...sharedHosts({ dir, plan: before }), ...request.hosts]);
  const plan = { ...withAddedNodes(before, nodes), hosts };
  // Read everything first, so that a failure changes nothing.
  checkAuthorities(admin);
  const context = new AdminContext(admin);
  await fillNewFolders(nodeFolders(request), "choose another name for the node", async () => {
    const folders = { dir, plan: { ...plan, backupDir: request.backupDir ?? plan.backupDir } };
    for (const node of nodes) {
      await fillNodeFolder(node, folders);
      await certify(node, folders, [], terminal);
    }
    await writePlan(admin, plan);
  });
  await context.follow(before, plan);
  await warnOfOwnOptions({ dir, plan: before }, nodeFolders(request), terminal);
}

/** Writes what a node's new folder lacks, besides the certificates. It trusts the CAs that `others` trust. */
export async function fillNodeFolder(
  node: PlannedNode,
  folders: PlannedFolders,
  others = folders,
): Promise<void> {
  const folder = join(folders.dir, node.name);
  ignoreNewFolder(folder);
  for (const name of TRUST_FILES) {
    const copies = nodesOf(others.plan).map((other) => join(others.dir, other.name, name));
    const copy = copies.find(existsSync);
    if (copy !== undefined && !existsSync(join(folder, name))) copyFileSync(copy, join(folder, name));
  }
  // Only a cluster that forms needs root's token.
  const source = join(folders.dir, ADMIN_FOLDER, ROOT_TOKEN_FILE);
  if (existsSync(source) && folders.plan.founders.some(({ name }) => name === node.name)) {
    writePrivateFile(join(folder, ROOT_TOKEN_FILE), `${tokenInFile(source)}\n`);
  }
  if ((await configurationOf(folders.dir, node.name)) === undefined) writeConfiguration(node, folders);
}

function nodeFolders({ dir, nodes }: FoldersRequest): string[] {
  return nodes.map(({ name }) => join(dir, name));
}
