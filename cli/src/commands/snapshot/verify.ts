import { SnapshotReader, snapshotBytes } from "@quorate/common/backup/snapshot-file";
import { defineCommand } from "../../command.js";
import { ago, bytes } from "../../output/quantity.js";
import { checking, piecesOf } from "./snapshot-input.js";

/** `quorate snapshot verify FILE`: whether a snapshot is complete and undamaged. */
export const snapshotVerify = defineCommand({
  name: "snapshot verify",
  summary: "Check the integrity of a snapshot, and show its origin",
  details:
    "Verifies the checksum of the whole file, without loading the state in it. Exits with 1 if the file is truncated or corrupt.",
  local: "prints",
  positionals: { file: { describe: "The snapshot; - for stdin", required: true, completes: "file" } },
  examples: [["quorate snapshot verify nightly.snapshot", "Show the snapshot's size, revision and date"]],
  async run({ file }, { terminal, output }) {
    const header = await checking(file, async () => {
      const reader = new SnapshotReader();
      for await (const piece of piecesOf(file, terminal)) reader.add(piece);
      return reader.end();
    });
    const { revision, member, serverVersion, created } = header;
    output.document(
      { file, ...header },
      () =>
        `${file} is valid: ${bytes(snapshotBytes(header))} as of revision ${revision}, from ${member} (version ${serverVersion}), made ${created}, ${ago(created)}\n`,
    );
  },
});
