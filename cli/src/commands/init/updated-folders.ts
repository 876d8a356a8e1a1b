import { existsSync } from "node:fs";
import { join } from "node:path";
import { tokenInFile } from "#common/variables";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { ignoreSecret } from "../../files/git-ignore.ts";
import { fillNewFolders } from "../../files/new-folders.ts";
import { authorities, certificateIn, checkAuthorities, readCertificate } from "../cert/files.ts";
import { distinctHosts } from "../cert/hosts.ts";
import { AdminContext } from "./admin-context.ts";
import { fillNodeFolder } from "./cluster-folders.ts";
import { type ClusterPlan, nodesOf, readPlan, withMovedNodes, writePlan } from "./cluster-plan.ts";
import type { ConfigurationFile } from "./configuration-file.ts";
import { secretsIn } from "./folder-secrets.ts";
import type { FoldersRequest } from "./folders-request.ts";
import { ADMIN_FOLDER, CONFIGURATION_FILE, CONTEXTS_FILE, PLAN_FILE, ROOT_TOKEN_FILE } from "./layout.ts";
import { certify, configurationOf, type PlannedFolders, reviseConfiguration } from "./node-folder.ts";
import type { PlannedNode } from "./planned-nodes.ts";
import { checkSameCluster, planInNodeFolders } from "./recovered-plan.ts";

/** A node whose folder was updated. */
export interface UpdatedNode extends PlannedNode {
  /** The names in its new certificates. */
  readonly hosts: readonly string[];
}

/**
 * Renews the certificates in all nodes' folders, and brings their configurations up to date. The request's
 * nodes have new addresses. The plan is saved last, so that an interrupted command can be repeated.
 *
 * @throws CommandFailure (usage).
 */
export async function updateFolders(
  request: FoldersRequest,
  dropped: readonly string[],
): Promise<UpdatedNode[]> {
  const { dir, backupDir, terminal } = request;
  const admin = join(dir, ADMIN_FOLDER);
  checkAuthorities(admin);
  const before = existsSync(join(admin, PLAN_FILE))
    ? readPlan(admin)
    : await planInNodeFolders(dir, terminal);
  const plan: ClusterPlan = {
    ...withMovedNodes(before, request.nodes),
    hosts: distinctHosts([...distinctHosts(before.hosts, dropped), ...request.hosts]),
    backupDir: backupDir ?? before.backupDir,
  };
  const context = new AdminContext(admin);
  const token = context.isMissing ? administratorToken(admin) : undefined;
  const files = await configurationsOf({ dir, plan });

  const nodes: UpdatedNode[] = [];
  for (const old of nodesOf(before)) {
    const node = request.nodes.find(({ name }) => name === old.name) ?? old;
    const file = files.get(node.name);
    const reset = backupDir === undefined ? [] : ["backup-dir"];
    if (file === undefined) await rewriteFolder(node, { dir, plan }, request);
    else await reviseConfiguration(file, { before: old, after: node, plan, reset }, terminal);
    nodes.push({ ...node, hosts: await certify(node, { dir, plan }, dropped, terminal) });
  }
  // Folders that the operator or an earlier version made have no .gitignore for all their files.
  const secrets = [ADMIN_FOLDER, ...files.keys()].flatMap((folder) => secretsIn(join(dir, folder)));
  for (const secret of [...secrets, join(admin, CONTEXTS_FILE)]) ignoreSecret(secret);
  await (token === undefined ? context.follow(before, plan) : context.create(plan, token));
  await writePlan(admin, plan);
  return nodes;
}

/** Reads and checks the configurations of the nodes that have a folder, by name. */
async function configurationsOf({ dir, plan }: PlannedFolders): Promise<Map<string, ConfigurationFile>> {
  const files = new Map<string, ConfigurationFile>();
  for (const { name } of nodesOf(plan)) {
    const file = await configurationOf(dir, name);
    if (file === undefined && existsSync(join(dir, name))) {
      throw new CommandFailure(
        exitCode.usage,
        `${join(dir, name)} has no ${CONFIGURATION_FILE}: copy it from the node, or delete the folder to have it written again`,
      );
    }
    if (file === undefined) continue;
    checkSameCluster(file, plan);
    checkName(file, name);
    checkIssuers(dir, name);
    files.set(name, file);
  }
  return files;
}

/** With another node's configuration, the node would get a certificate for that node's address. */
function checkName({ path, options }: ConfigurationFile, name: string): void {
  const found = options.get("name") ?? name;
  if (found === name) return;
  throw new CommandFailure(exitCode.usage, `${path} is that of ${found}: copy the right one from ${name}`);
}

/**
 * A certificate from elsewhere cannot be renewed here, and its clients would reject a replacement. New CAs have
 * the names of the old ones.
 */
function checkIssuers(dir: string, name: string): void {
  for (const [port, authority] of [
    ["client", authorities.clients],
    ["peer", authorities.peers],
  ]) {
    const path = join(dir, name, `${port}-cert.pem`);
    const issuer = certificateIn(path)?.issuer;
    if (
      issuer === undefined ||
      issuer === readCertificate(join(dir, ADMIN_FOLDER, `${authority}.crt`)).subject
    )
      continue;
    throw new CommandFailure(
      exitCode.usage,
      `${path} was issued by ${issuer.replaceAll("\n", ", ")}, and would be overwritten. To keep it, give it and its key other names, also in ${CONFIGURATION_FILE}; otherwise delete it`,
    );
  }
}

async function rewriteFolder(
  node: PlannedNode,
  folders: PlannedFolders,
  { terminal }: FoldersRequest,
): Promise<void> {
  const folder = join(folders.dir, node.name);
  await fillNewFolders([folder], "repeat the command", () => fillNodeFolder(node, folders));
  terminal.error(
    `quorate: ${folder} was missing, and was written again without your own options. If ${node.name} is no longer a member, run this command with \`${node.name} --remove\` instead of --update`,
  );
}

function administratorToken(admin: string): string {
  const path = join(admin, ROOT_TOKEN_FILE);
  const token = existsSync(path) ? tokenInFile(path) : "";
  if (token !== "") return token;
  throw new CommandFailure(
    exitCode.usage,
    `${admin} has no context, and no token to make one: save an administrator's token as ${path}. See \`quorate runbook lost-admin-folder\``,
  );
}
