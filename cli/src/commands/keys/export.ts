import { recordInExport } from "#common/backup/exported-key";
import { readOf, readOptions } from "../../arguments/read-options.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { valueJson } from "../../output/entry.ts";
import { allKeys } from "./all-keys.ts";
import { printExport } from "./export-printer.ts";
import { patternHint } from "./not-found.ts";

/** `quorate export [PATH]`: prints the keys and values of a subtree of any size, at a single revision. */
export const exportCommand = defineCommand({
  name: "export",
  summary: "Print a key and everything below it, with values, as of one revision",
  details:
    "The output can be read by `quorate import`. It has one line of JSON per key (also with -o json), or one document with -o yaml. A key with a TTL has the time that it has left in `remainingMs`. The first and the last key are marked with white space or a comment, by which `quorate import --prune` sees that the export is complete. If there are no keys, the command prints only a note on stderr, and with -o yaml it exits with 1.",
  formats: ["jsonl", "json", "yaml"],
  positionals: {
    path: {
      describe: "The root of the subtree (default: all keys, including those without a leading /)",
      completes: "key",
      directory: true,
    },
  },
  options: {
    bare: {
      type: "boolean",
      describe:
        "Print only keys, values and what ends them, without revisions, so that exports are easy to compare",
    },
    ...readOptions,
  },
  examples: [
    ["quorate export /app > app.jsonl", "Print one line per key, with its value and revisions"],
    ["quorate export /app --bare -o yaml > app.yaml", "Export for editing or version control"],
  ],
  async run(argv, context) {
    const exported = await withClient(context, { session: "none" }, async (client) => {
      const root = argv.path ?? (await allKeys(client, context.terminal, readOf(argv))).root;
      async function* generateRecords(): AsyncGenerator<object> {
        for await (const entry of client.walk(root, readOf(argv))) {
          const as = { history: client.historyId, isBare: argv.bare };
          yield recordInExport(entry.path, valueJson(entry.value), entry, as);
        }
      }
      return printExport(context.output, generateRecords());
    });
    // Report a path without keys, so that a typo does not silently produce an empty export.
    if (exported > 0 || argv.path === undefined || argv.path === "/") return;
    const nothing = `${argv.path}: no keys at or below this path${patternHint(argv.path)}`;
    if (context.output.format === "yaml") throw new CommandFailure(exitCode.failed, nothing);
    context.terminal.error(`quorate: ${nothing}`);
  },
});
