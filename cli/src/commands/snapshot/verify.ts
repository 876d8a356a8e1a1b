import { SnapshotReader, snapshotBytes } from "#common/backup/snapshot-file";
import { defineCommand } from "../../command.ts";
import { ago, bytes } from "../../output/quantity.ts";
import { loadRepair } from "../../server-repair.ts";
import { translateErrors } from "../repair/server-errors.ts";
import { readPieces, withSourceInErrors } from "./snapshot-input.ts";

/** `quorate snapshot verify FILE`: checks that a snapshot is complete and not corrupted. */
export const snapshotVerify = defineCommand({
  name: "snapshot verify",
  summary: "Check the integrity of a snapshot, and show its origin",
  details:
    "Verifies the file's checksum, and every row of its state. That takes little memory, and as much space in TMPDIR as the file. Without SQLite or that space, it warns and verifies only the checksum. Exits with 1 if the file is truncated or corrupt.",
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
        const obstacle = await translateErrors(() => verifyState(file, pieces));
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

/** Returns why the state could not be verified, if so. The remaining input is then left unread. */
async function verifyState(from: string, pieces: AsyncIterator<Uint8Array>): Promise<string | undefined> {
  // This iterator has no `return` method, so that a failure does not close the input.
  const borrowed = { [Symbol.asyncIterator]: () => ({ next: () => pieces.next() }) };
  try {
    if (await loadRepair().verifySnapshot(from, borrowed)) return undefined;
    return "the version that saved it did not count its rows: restore it to be sure";
  } catch (error) {
    if (error instanceof Error && isMachineLimitation(error)) return error.message;
    throw error;
  }
}

/** Matches errors by name, because the server's bundle has its own copies of the classes. */
function isMachineLimitation({ name, code, syscall }: NodeJS.ErrnoException): boolean {
  if (["SqliteMissing", "UnsupportedPlatform", "NotEnoughSpace"].includes(name)) return true;
  return syscall !== undefined || code === "SQLITE_FULL";
}
