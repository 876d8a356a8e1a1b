import { defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { subtreeOf, wholeStore } from "../keys/foreign-names.js";
import { openBackup } from "./archive.js";

/** `quorate backup export FILE PATH`: a subtree as a backup has it, without a cluster to restore it into. */
export const backupExport = defineCommand({
  name: "backup export",
  summary: "Print a key and everything below it, as a backup has them",
  details:
    "For `quorate import`, as `quorate export` prints them. Needs no cluster. Exits with 1 when there is no such key, or when the backup is cut off or damaged: then do not use what it printed.",
  local: "prints",
  formats: ["jsonl", "json", "yaml"],
  positionals: {
    file: { describe: "The backup; - for stdin", required: true, completes: "file" },
    path: { describe: "The root of the subtree; all keys by default, also those without a leading /" },
  },
  examples: [
    ["quorate backup export nightly.quorate /app > app.jsonl", "What a subtree was when the backup was made"],
  ],
  async run({ file, path }, { terminal, output }) {
    const { keys } = await openBackup(file, terminal);
    const isWithin = subtreeOf(path ?? wholeStore);
    let exported = 0;
    for await (const { key, line } of keys) {
      if (!isWithin(key)) continue;
      exported += 1;
      output.event(
        () => JSON.parse(line),
        () => "",
      );
      await terminal.flush();
    }
    if (exported === 0)
      throw new CommandFailure(exitCode.failed, `${path ?? "/"}: nothing at or below it in ${file}`);
  },
});
