import type { Entry } from "@quorate/sdk";
import { readOf, readOptions } from "../../arguments/read-options.js";
import { withClient } from "../../client/client.js";
import { defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { entryJson, valueJson } from "../../output/entry.js";
import { historyJson } from "../../output/json.js";
import { allKeys } from "./all-keys.js";
import { patternHint } from "./not-found.js";

/** `quorate export [PATH]`: prints the keys and values of a subtree of any size, at a single revision. */
export const exportCommand = defineCommand({
  name: "export",
  summary: "Print a key and everything below it, with values, as of one revision",
  details:
    "The output can be read by `quorate import`. It has one line of JSON per key (also with -o json), or one document with -o yaml. If there are no keys, the command prints only a note on stderr, and with -o yaml it exits with 1.",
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
      describe: "Print only keys and values, without revisions, so that exports are easy to compare",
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
      let keys = 0;
      for await (const entry of client.walk(root, readOf(argv))) {
        await context.output.event(
          () =>
            argv.bare ? { key: entry.path, ...valueJson(entry.value) } : exportJson(entry, client.historyId),
          () => "",
        );
        keys += 1;
      }
      return keys;
    });
    // Report a path without keys, so that a typo does not silently produce an empty export.
    if (exported > 0 || argv.path === undefined || argv.path === "/") return;
    const nothing = `${argv.path}: no keys at or below this path${patternHint(argv.path)}`;
    if (context.output.format === "yaml") throw new CommandFailure(exitCode.failed, nothing);
    context.terminal.error(`quorate: ${nothing}`);
  },
});

function exportJson(entry: Entry, history: string | undefined): object {
  return { ...entryJson(entry), ...(entry.lease !== 0 && historyJson(history)) };
}
