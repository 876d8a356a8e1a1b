import type { SubtreeStat } from "#sdk";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { fieldLines } from "../../output/table.ts";
import { patternHint } from "./not-found.ts";

/** `quorate stat [PATH]`: shows the size of a subtree. */
export const stat = defineCommand({
  name: "stat",
  summary: "Show the number and total size of the keys at and below a path",
  positionals: { path: { describe: "The subtree's root", default: "/", completes: "key", directory: true } },
  examples: [
    ["quorate stat /app", "Show a subtree's key count, size and quota"],
    ["quorate stat --output json", "Count all keys below /, and show how much of the store's space is used"],
  ],
  async run({ path }, context) {
    const found = await withClient(context, { session: "none" }, (client) => client.stat(path));
    context.output.document({ path, ...found, quota: found.quota ?? null }, () => statText(path, found));
    const hint = patternHint(path);
    if (found.keys === 0 && hint !== "") context.terminal.error(`quorate: ${path}: no keys${hint}`);
  },
});

/**
 * The value that the server reports as its space limit while it rejects puts for lack of disk space or
 * memory.
 */
const GROWTH_STOPPED = 1;

function statText(path: string, found: SubtreeStat): string {
  const { revision, keys, bytes, quota, spaceBytes, spaceBytesMax } = found;
  const limit =
    spaceBytesMax === GROWTH_STOPPED
      ? ", history included; puts are rejected: too many nodes are low on disk space or memory"
      : `${limitSuffix(spaceBytesMax)}, history included`;
  return fieldLines([
    ["path", path],
    ["revision", String(revision)],
    ["keys", `${keys}${limitSuffix(quota?.keysMax ?? 0)}`],
    ["bytes", `${bytes}${limitSuffix(quota?.bytesMax ?? 0)}`],
    ...(path === "/" ? [["space", `${spaceBytes}${limit}`] as const] : []),
  ]);
}

function limitSuffix(maximum: number): string {
  return maximum === 0 ? "" : ` of ${maximum}`;
}
