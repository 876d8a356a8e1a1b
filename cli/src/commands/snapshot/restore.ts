import { wholeNumber } from "../../arguments/whole-number.ts";
import { defineCommand } from "../../command.ts";
import { loadRepair } from "../../server-repair.ts";
import { dataText, missingFlags, newClusterOptions, newClusterText } from "../repair/new-cluster.ts";
import { dataDirectoryAt } from "../repair/node-folder.ts";
import { translateErrors } from "../repair/server-errors.ts";
import { readPieces, withSourceInErrors } from "./snapshot-input.ts";

const NEXT_STEPS = `Restore the snapshot on the other nodes too, and start all of them with their usual options.
That needs --auto-replace, as from \`quorate init\`: for other setups, see \`quorate snapshot restore --help\`.
`;

/** `quorate snapshot restore FILE`: makes the data directory of a new cluster from a snapshot. */
export const snapshotRestore = defineCommand({
  name: "snapshot restore",
  summary: "Create the data directory of a new cluster from a snapshot",
  details:
    "Works offline. Stop all nodes, restore on each, and start them. The node whose name sorts first in --initial-cluster starts the new cluster, and with --auto-replace the others join it. You can also restore only one node, with --only-node: start it without --join, and without --initial-cluster unless it has --auto-replace, and add the others with `quorate member add`. Keys keep their versions and revisions, and leases, quotas, users and tokens are restored: credentials that were revoked after the snapshot become valid again. The cluster gets a new history ID, and fencing tokens higher than all earlier ones; earlier revisions count as compacted.",
  local: "prints",
  positionals: { file: { describe: "The snapshot; - for stdin", required: true, completes: "file" } },
  options: {
    ...newClusterOptions,
    onlyNode: {
      type: "boolean",
      describe: "Start the new cluster from this node, even if it is not the first; restore no other node",
    },
    raiseBy: {
      type: "string",
      value: "REVISIONS",
      default: "1000000000",
      describe:
        "Number of revisions to skip after the snapshot's revision; must exceed the number of changes made since the snapshot",
    },
  },
  examples: [
    [
      "quorate snapshot restore nightly.snapshot --to /var/lib/quorate --name n1 --peer-address 10.0.0.1:7401",
      "Create the first node's directory",
    ],
  ],
  async run({ file, to, inPlace, name, peerAddress, onlyNode, raiseBy }, { terminal, output }) {
    if (to === undefined || name === undefined || peerAddress === undefined) {
      throw missingFlags("snapshot restore", { to, name, "peer-address": peerAddress });
    }
    const raisedBy = wholeNumber("raise-by", raiseBy, 1);
    const options = { from: file, to: dataDirectoryAt(to), inPlace, name, peerAddress, raisedBy };
    const repair = loadRepair();
    const made = await withSourceInErrors(file, () =>
      translateErrors(() =>
        repair.restoreSnapshot({ ...options, isOnlyNode: onlyNode }, readPieces(file, terminal)),
      ),
    );
    output.document(made, () =>
      onlyNode ? newClusterText(made, peerAddress) : dataText(made, `the data of ${name}`) + NEXT_STEPS,
    );
  },
});
