import { writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { type SnapshotHeader, SnapshotReader, snapshotBytes } from "#common/backup/snapshot-file";
import { withClient } from "../../client/client.ts";
import { type CommandContext, defineCommand } from "../../command.ts";
import { writeAtomic } from "../../files/atomic-write.ts";
import { ignoreBackup } from "../../files/git-ignore.ts";
import { byteProgress } from "../../output/progress.ts";
import { bytes } from "../../output/quantity.ts";
import { withSourceInErrors } from "./snapshot-input.ts";

/** `quorate snapshot save FILE`: downloads a copy of a node's state. */
export const snapshotSave = defineCommand({
  name: "snapshot save",
  summary: "Save a copy of a node's state file",
  details:
    "Much faster than `backup create` for a large store. The cluster keeps serving, and the snapshot includes every write acknowledged before the command. The node needs disk space for a temporary copy of its state. The file is not compressed, and appears under its name only after its checksum has been verified. It contains the history of all keys, and hashes of passwords and tokens: keep it secret. Requires an administrator if the cluster has one. --timeout limits each wait for the node, not the whole transfer.",
  positionals: {
    file: { describe: "The file to create or replace; - for stdout", required: true, completes: "file" },
  },
  examples: [
    ["quorate snapshot save nightly.snapshot", "Save to a file"],
    ["quorate snapshot save - | (umask 077; gzip > $(date +%s).snapshot.gz)", "Compress it on the way"],
  ],
  async run({ file }, context) {
    const { terminal, output } = context;
    if (file === "-") {
      await download(context, (piece) => {
        terminal.out(piece);
        return terminal.flush();
      });
      return;
    }
    const header = await writeAtomic(file, async (draft) => {
      await using opened = await open(draft, "w", 0o600);
      return await download(context, (piece) => writeFileSync(opened.fd, piece));
    });
    ignoreBackup(file);
    output.document(
      { file, ...header },
      () =>
        `${file}: ${bytes(snapshotBytes(header))} as of revision ${header.revision}, from ${header.member}\n`,
    );
  },
});

function download(
  context: CommandContext,
  write: (piece: Uint8Array) => Promise<void> | void,
): Promise<SnapshotHeader> {
  const { terminal } = context;
  return withClient(context, { session: "none" }, (client) =>
    withSourceInErrors("the download", async () => {
      const reader = new SnapshotReader();
      const onProgress = byteProgress(terminal, "saved");
      if (terminal.isStderrTerminal) terminal.error("quorate: waiting for a node to copy its state …");
      for await (const { data, totalBytes } of client.saveSnapshot()) {
        reader.add(data);
        await write(data);
        onProgress(data.length, totalBytes);
      }
      return reader.end();
    }),
  );
}
