import type { LeaseId } from "#sdk";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { historyJson } from "../../output/json.ts";
import { printExport } from "../keys/export-printer.ts";
import { subtreeOf, wholeStore } from "../keys/foreign-names.ts";
import { openBackup } from "./archive.ts";
import { sourceOf } from "./source.ts";

/** `quorate backup export FILE PATH`: extracts a subtree from a backup, without a cluster. */
export const backupExport = defineCommand({
  name: "backup export",
  summary: "Print a subtree from a backup",
  details:
    "The output has the same format as `quorate export`, so you can pipe it to `quorate import`. No running cluster is needed. Exits with 1 if there is no such key, or if the backup is truncated or corrupt; in that case, discard the output.",
  local: "prints",
  formats: ["jsonl", "json", "yaml"],
  positionals: {
    file: { describe: "The backup; - for stdin", required: true, completes: "file" },
    path: { describe: "The root of the subtree (default: all keys, including those without a leading /)" },
  },
  examples: [
    [
      "quorate backup export nightly.quorate /app > app.jsonl",
      "Print a subtree as it was at the time of the backup",
    ],
  ],
  async run({ file, path }, { terminal, output }) {
    // In a backup of 0.8.0, a key's own line does not know whether its lease was renewed.
    const remaining = new Map<LeaseId, number>();
    const { head, keys } = await openBackup(sourceOf(file, terminal), ({ id, remainingMs, endsWithKeys }) => {
      if (endsWithKeys) remaining.set(id, remainingMs);
    });
    const isWithin = subtreeOf(path ?? wholeStore);
    async function* generateRecords(): AsyncGenerator<object> {
      for await (const { key, line, leased, lease } of keys) {
        if (!isWithin(key)) continue;
        yield {
          ...JSON.parse(line),
          ...(remaining.has(lease) && { remainingMs: remaining.get(lease) }),
          ...(leased && historyJson(head.history ?? undefined)),
        };
      }
    }
    const exported = await printExport(output, generateRecords());
    if (exported === 0)
      throw new CommandFailure(exitCode.failed, `${path ?? "/"}: no keys at or below this path in ${file}`);
  },
});
