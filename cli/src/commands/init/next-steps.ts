import { join, resolve } from "node:path";
import { shellWord } from "@quorate/common/shell-word";
import { adjacentAddresses } from "../../cluster/node-addresses.js";
import type { FoldersRequest } from "./cluster-folders.js";
import { ADMIN_FOLDER, CONFIGURATION_FILE, CONTEXTS_FILE } from "./layout.js";
import type { PlannedNode } from "./planned-nodes.js";

/** Says how to start and use a new cluster. */
export function stepsForNewCluster({ dir, nodes, backupDir }: FoldersRequest): string {
  const backups =
    backupDir === undefined
      ? "Scheduled backups are in the leader's data directory, under backups: copy them to another machine."
      : `Scheduled backups are in ${backupDir}, which every node must be able to write to.`;
  return `wrote ${foldersText(dir, nodes)} and ${join(dir, ADMIN_FOLDER)}

1. Copy each node's folder to its machine, and start the node there:
${nodes.map(startLine).join("\n")}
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

/** Says how to make added nodes members of their cluster. */
export function stepsForAddedNodes({ dir, nodes }: FoldersRequest): string {
  const additions = nodes.map(
    ({ name, peerAddress }) => `     quorate member add ${name} ${shellWord(peerAddress)} --promote`,
  );
  return `wrote ${foldersText(dir, nodes)}

1. Here, add each member:
${exportLine(dir)}
${additions.join("\n")}
2. Copy each node's folder to its machine, and start the node there:
${nodes.map(startLine).join("\n")}

A node becomes a voter once it has kept up for ten seconds.
`;
}

function foldersText(dir: string, nodes: readonly PlannedNode[]): string {
  return nodes.map(({ name }) => join(dir, name)).join(", ");
}

function startLine({ name, peerAddress }: PlannedNode): string {
  const { client } = adjacentAddresses(peerAddress);
  return `     quorate server --config ${name}/${CONFIGURATION_FILE}    # serves clients at ${client}`;
}

function exportLine(dir: string): string {
  return `     export QUORATE_CONTEXTS=${shellWord(resolve(dir, ADMIN_FOLDER, CONTEXTS_FILE))}`;
}
