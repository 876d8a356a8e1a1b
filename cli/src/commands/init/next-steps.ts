import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { shellWord } from "#common/shell-word";
import { adjacentAddresses, isLoopback } from "../../cluster/node-addresses.ts";
import { oldAuthoritiesPath } from "../cert/old-authorities.ts";
import type { FoldersRequest } from "./folders-request.ts";
import { ADMIN_FOLDER, CONFIGURATION_FILE, CONTEXTS_FILE } from "./layout.ts";
import type { PlannedNode } from "./planned-nodes.ts";
import type { UpdatedNode } from "./updated-folders.ts";

/** Says how to start and use a new cluster. */
export function stepsForNewCluster({ dir, nodes, backupDir }: FoldersRequest): string {
  const backups =
    backupDir === undefined
      ? "By default, scheduled backups are in the leader's data directory, under backups: copy them to another machine."
      : `Scheduled backups are in ${backupDir}, which every node must be able to write to.`;
  return `wrote ${foldersText(dir, nodes)} and ${join(dir, ADMIN_FOLDER)}

1. Copy each node's folder to its machine, and start the node there:
${nodes.map((node) => startLine(node, dir)).join("\n")}
2. Here, connect as the administrator, and check the cluster:
${exportLine(dir)}
     quorate status --wait 1m
     quorate doctor
3. Give an application access to its keys and locks:
     quorate credentials shop /orders /locks/orders

Keep ${join(dir, ADMIN_FOLDER)} safe and off the nodes: it has the CAs' keys and the administrator's token.
${backups}
For systemd, containers and the checklist, see docs/production.md.
`;
}

/** Says how to start a cluster that takes the place of the one in `from`. */
export function stepsForSuccessor({ dir, nodes }: FoldersRequest, from: string): string {
  return `wrote ${foldersText(dir, nodes)} and ${join(dir, ADMIN_FOLDER)}: a new, empty cluster with the CAs and options of ${from}

1. Copy each node's folder to its machine, and start the node there without any old data:
${nodes.map((node) => startLine(node, dir)).join("\n")}
2. Here, connect as the administrator:
${exportLine(dir)}
     quorate status --wait 1m

To fill it from a backup, see \`quorate runbook restore-backup\`.
`;
}

/** Says how to make added nodes members of their cluster. */
export function stepsForAddedNodes({ dir, nodes }: FoldersRequest): string {
  const additions = nodes.map(
    ({ name, peerAddress }) => `     quorate member add ${name} ${shellWord(peerAddress)} --promote`,
  );
  const note = replacementNote(dir);
  return `wrote ${foldersText(dir, nodes)}
${note === undefined ? "" : `\n${note}\n`}
1. Here, add each member:
${exportLine(dir)}
${additions.join("\n")}
2. Copy each node's folder to its machine, and start the node there:
${nodes.map((node) => startLine(node, dir)).join("\n")}

A node becomes a voter once it has kept up for ten seconds. Then tell the other nodes about it: run
\`${updateCommand(dir)}\`, and copy their files.
`;
}

/** Lists the names in the new certificates, and says how to get the files to the nodes. */
export function stepsForUpdate(
  { dir, nodes: moved }: FoldersRequest,
  updated: readonly UpdatedNode[],
): string {
  const folders = updated.map(
    ({ name, hosts }) => `updated ${join(dir, name)}, valid for ${hosts.join(", ")}`,
  );
  const copying =
    replacementNote(dir) ??
    `Copy the .pem files and ${CONFIGURATION_FILE} of each folder over those on its machine. A node loads the .pem files within a
second, and ${CONFIGURATION_FILE} at its next start.`;
  const moves = moved.map(
    ({ name, peerAddress }) =>
      `If the cluster has formed, run this before ${name} moves: quorate member update ${name} --peer-address ${shellWord(peerAddress)}\n`,
  );
  return `${folders.join("\n")}\n\n${copying}\n${moves.join("")}`;
}

/** While the CAs are being replaced, running nodes and their clients may reject the files in the folders. */
function replacementNote(dir: string): string | undefined {
  const old = oldAuthoritiesPath(join(dir, ADMIN_FOLDER));
  if (!existsSync(old)) return undefined;
  return `The CAs are new. Running nodes and their clients must trust them before you copy these files: see \`quorate runbook replace-ca\`.
Its last step deletes ${old}, and with it this message.`;
}

/** Says what is left to do after nodes were removed from the folders. */
export function stepsForRemovedNodes(dir: string, names: readonly string[]): string {
  return `removed ${names.join(", ")} from ${dir}, and revoked the certificates

1. If you have not done so, remove each member from the cluster:
${exportLine(dir)}
${names.map((name) => `     quorate member remove ${name}`).join("\n")}
2. Update the other nodes' folders, and copy their files, which include the revocation lists:
     ${updateCommand(dir)}
`;
}

function updateCommand(dir: string): string {
  return `quorate init --update --dir ${shellWord(dir)}`;
}

function foldersText(dir: string, nodes: readonly PlannedNode[]): string {
  return nodes.map(({ name }) => join(dir, name)).join(", ");
}

/** A node on loopback is a trial, whose folder stays where it is. */
function startLine({ name, peerAddress }: PlannedNode, dir: string): string {
  const file = join(isLoopback(peerAddress) ? dir : "", name, CONFIGURATION_FILE);
  const { client } = adjacentAddresses(peerAddress);
  return `     quorate server --config ${shellWord(file)}    # serves clients at ${client}`;
}

function exportLine(dir: string): string {
  return `     export QUORATE_CONTEXTS=${shellWord(resolve(dir, ADMIN_FOLDER, CONTEXTS_FILE))}`;
}
