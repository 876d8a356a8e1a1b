import { SnapshotReader, snapshotBytes } from "@quorate/common/backup/snapshot-file";
import { defineCommand } from "../../command.js";
import { ago, bytes } from "../../output/quantity.js";
import { translateErrors } from "../repair/server-errors.js";
import { readPieces, withSourceInErrors } from "./snapshot-input.js";
import { tryRestore } from "./trial-restore.js";

/** `quorate snapshot verify FILE`: checks that a snapshot is complete and not corrupted. */
export const snapshotVerify = defineCommand({
  name: "snapshot verify",
  summary: "Check the integrity of a snapshot, and show its origin",
  details:
    "Verifies the file's checksum, and restores it into a temporary directory (TMPDIR), which takes as much space and memory as a restore. Without @quorate/server or that space, it warns and verifies only the checksum. Exits with 1 if the file is truncated or corrupt.",
  local: "prints",
  positionals: { file: { describe: "The snapshot; - for stdin", required: true, completes: "file" } },
  examples: [["quorate snapshot verify nightly.snapshot", "Show the snapshot's size, revision and date"]],
  async run({ file }, { terminal, output }) {
    const reader = new SnapshotReader();
    async function* checkPieces(): AsyncGenerator<Uint8Array> {
      for await (const piece of readPieces(file, terminal)) {
        reader.add(piece);
        yield piece;
      }
    }
    const { header, obstacle } = await withSourceInErrors(file, async () => {
      const pieces = checkPieces();
      try {
        const obstacle = await translateErrors(() => tryRestore(file, pieces));
        while (!(await pieces.next()).done);
        return { header: reader.end(), obstacle };
      } finally {
        await pieces.return(undefined);
      }
    });
    if (obstacle !== undefined)
      terminal.error(`quorate: only the checksum was verified, not the state: ${obstacle}`);
    const { revision, member, serverVersion, created } = header;
    output.document(
      { file, ...header, stateVerified: obstacle === undefined },
      () =>
        `${file} is valid: ${bytes(snapshotBytes(header))} as of revision ${revision}, from ${member} (version ${serverVersion}), made ${created}, ${ago(created)}\n`,
    );
  },
});
