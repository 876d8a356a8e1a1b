import type { Entry } from "@quorate/sdk";
import { readOf, readOptions } from "../../arguments/read-options.js";
import { withClient } from "../../client/client.js";
import { defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { keyJson, valueLine } from "../../output/entry.js";
import { type PathTree, pathTree, treeLines } from "../../output/path-tree.js";

/** `quorate tree [PATH]`: draws a subtree. */
export const tree = defineCommand({
  name: "tree",
  summary: "Print a subtree as a tree; exits 1 if it is empty",
  positionals: { path: { describe: "The root of the tree", default: "/", completes: "key" } },
  options: { values: { type: "boolean", describe: "With the values" }, ...readOptions },
  paged: true,
  examples: [["quorate tree /app --values", "A subtree with its values"]],
  async run(argv, context) {
    const { revision, entries } = await withClient(context, { session: "none" }, async (client) => {
      const walk = client.walk(argv.path, { ...readOf(argv), keysOnly: !argv.values });
      const found: Entry[] = [];
      for await (const entry of walk) found.push(entry);
      return { revision: walk.revision, entries: found };
    });
    const drawn = pathTree(argv.path, entries);
    const empty = entries.length === 0 && argv.path !== "/";
    const label = ({ entry }: PathTree) =>
      argv.values && entry !== undefined ? ` = ${valueLine(entry.value)}` : "";
    if (!empty || context.output.structured) {
      context.output.document(
        { revision, ...treeJson(drawn, argv.values) },
        () =>
          treeLines(drawn, label)
            .map((line) => `${line}\n`)
            .join(""),
        entries.map((entry) => keyJson(entry, argv.values)),
      );
    }
    if (empty) throw new CommandFailure(exitCode.failed, `${argv.path}: nothing at or below it`);
  },
});

function treeJson(drawn: PathTree, withValues: boolean): object {
  return {
    ...(drawn.entry === undefined ? { key: drawn.path } : keyJson(drawn.entry, withValues)),
    children: [...drawn.children.values()].map((child) => treeJson(child, withValues)),
  };
}
