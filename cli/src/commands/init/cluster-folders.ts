import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { CONFIG_DIR, DATA_DIR } from "@quorate/common/path-placeholders";
import { tokenInFile } from "@quorate/common/variables";
import { readContexts, writeContexts } from "../../arguments/contexts.js";
import { adjacentAddresses } from "../../cluster/node-addresses.js";
import { ignoreNewFolder } from "../../files/git-ignore.js";
import { fillNewFolders, writePrivateFile } from "../../files/new-folders.js";
import type { Terminal } from "../../terminal.js";
import { randomToken } from "../auth/random-token.js";
import { authorities, readAuthority } from "../cert/files.js";
import { readHosts } from "../cert/hosts.js";
import { AUTHORITY_DAYS, createAuthorities } from "../cert/init.js";
import { issueForNode, NODE_DAYS } from "../cert/node-certificates.js";
import { type ClusterPlan, readPlan, writePlan } from "./cluster-plan.js";
import {
  ADMIN_FOLDER,
  CONFIGURATION_FILE,
  CONTEXTS_FILE,
  ENVIRONMENT_FILE,
  ROOT_TOKEN_FILE,
} from "./layout.js";
import { nodeConfiguration, unitEnvironment } from "./node-configuration.js";
import { checkNodes, type PlannedNode } from "./planned-nodes.js";

/** The folders to write. */
export interface FoldersRequest {
  /** The directory that contains them. */
  readonly dir: string;
  readonly nodes: readonly PlannedNode[];
  /** Where the nodes keep their backups; undefined for the default. */
  readonly backupDir: string | undefined;
  readonly terminal: Terminal;
}

/** The data directory is the only place that a node can write to by hand, under systemd and in the image. */
const BACKUP_DIR_DEFAULT = `${DATA_DIR}/backups`;
const CONTEXT_NAME = "admin";

/** Writes the folders of a new cluster's nodes and of its administrator. @throws CommandFailure (usage). */
export async function writeNewCluster(request: FoldersRequest): Promise<void> {
  const { dir, nodes, backupDir = BACKUP_DIR_DEFAULT } = request;
  checkNodes(nodes);
  const admin = join(dir, ADMIN_FOLDER);
  const plan = { clusterToken: randomUUID(), founders: nodes, added: [], backupDir };
  const advice = "use --add to add a node to that cluster, or another --dir for a new cluster";
  await fillNewFolders([admin, ...nodeFolders(request)], advice, async () => {
    ignoreNewFolder(admin);
    const token = randomToken();
    await createAuthorities(admin, AUTHORITY_DAYS, false);
    writePrivateFile(join(admin, ROOT_TOKEN_FILE), `${token}\n`);
    await fillNodeFolders(request, plan, token);
    await writePlan(admin, plan);
    const settings = {
      endpoints: endpointsOf(nodes).join(","),
      "tls-ca": `${CONFIG_DIR}/${authorities.clients}.crt`,
      token,
    };
    await writeContexts(contextsIn(admin), { current: CONTEXT_NAME, contexts: { [CONTEXT_NAME]: settings } });
  });
}

/**
 * Writes the folders of further nodes, and records them in the administrator's folder.
 * @throws CommandFailure (usage).
 */
export async function writeAddedNodes(request: FoldersRequest): Promise<void> {
  const { dir, nodes, backupDir } = request;
  const admin = join(dir, ADMIN_FOLDER);
  const before = readPlan(admin);
  const plan = { ...before, added: [...before.added, ...nodes] };
  checkNodes(nodes, [...before.founders, ...before.added]);
  // Read everything first: a certificate that a failure left behind would block the next attempt.
  for (const authority of Object.values(authorities)) readAuthority(admin, authority);
  const { current, contexts } = readContexts(contextsIn(admin));
  await fillNewFolders(nodeFolders(request), "choose another name for the node", async () => {
    const token = tokenInFile(join(admin, ROOT_TOKEN_FILE));
    await fillNodeFolders(request, { ...plan, backupDir: backupDir ?? plan.backupDir }, token);
    await writePlan(admin, plan);
  });
  const settings = contexts[CONTEXT_NAME];
  if (settings?.endpoints === undefined) return;
  const endpoints = new Set([...settings.endpoints.split(","), ...endpointsOf(nodes)]);
  const extended = { ...settings, endpoints: [...endpoints].join(",") };
  await writeContexts(contextsIn(admin), { current, contexts: { ...contexts, [CONTEXT_NAME]: extended } });
}

async function fillNodeFolders(request: FoldersRequest, plan: ClusterPlan, token: string): Promise<void> {
  const admin = join(request.dir, ADMIN_FOLDER);
  for (const node of request.nodes) {
    const folder = join(request.dir, node.name);
    ignoreNewFolder(folder);
    const { hosts } = readHosts([node.peerAddress]);
    await issueForNode(
      { name: node.name, hosts, days: NODE_DAYS, dir: admin, machine: folder, force: false },
      request.terminal,
    );
    writePrivateFile(join(folder, ROOT_TOKEN_FILE), `${token}\n`);
    writePrivateFile(join(folder, CONFIGURATION_FILE), nodeConfiguration(node, plan));
    writePrivateFile(join(folder, ENVIRONMENT_FILE), unitEnvironment);
  }
}

function nodeFolders({ dir, nodes }: FoldersRequest): string[] {
  return nodes.map(({ name }) => join(dir, name));
}

function endpointsOf(nodes: readonly PlannedNode[]): string[] {
  return nodes.map(({ peerAddress }) => adjacentAddresses(peerAddress).client);
}

/** An environment that selects the contexts in the administrator's folder, instead of the user's own. */
function contextsIn(admin: string): Terminal["env"] {
  return { QUORATE_CONTEXTS: join(admin, CONTEXTS_FILE) };
}
