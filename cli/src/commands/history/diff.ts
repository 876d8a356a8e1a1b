import type { Entry, Quorate } from "#sdk";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { hasCode } from "../../errors/has-code.ts";
import { escapeLine } from "../../output/control-characters.ts";
import { valueOnScreen } from "../../output/entry.ts";
import type { Terminal } from "../../terminal.ts";
import { bytesOfName } from "../keys/foreign-names.ts";

/** `quorate diff PATH`: shows the last change to a key, or how a subtree differs between two revisions. */
export const diff = defineCommand({
  name: "diff",
  summary: "Show the changes to a key or a subtree; exits 1 if it changed, 2 if it cannot be compared",
  details:
    "Compares which keys exist, and their values. With --from, that includes all keys below the path; without it, only the key itself.",
  positionals: { key: { describe: "An absolute path", required: true, completes: "key", directory: true } },
  options: {
    from: {
      type: "string",
      value: "REVISION",
      describe: "The older revision (default: the one before the key's last change)",
    },
    to: { type: "string", value: "REVISION", describe: "The newer revision (default: the current one)" },
  },
  paged: true,
  examples: [
    ["quorate diff /app/config", "Show the last change"],
    ["quorate diff /app --from 42", "Show what has changed at and below /app since revision 42"],
  ],
  async run({ key, from, to }, context) {
    const newer = wholeNumber("to", to, 1);
    const older = wholeNumber("from", from, 1);
    const { output, terminal } = context;
    const { patchBetween } = await import("./patch.ts");
    const comparing = withClient(context, { session: "none" }, async (client) => {
      const last = key === "/" ? undefined : await client.get(key, { revision: newer });
      const revision = older ?? (last === undefined ? undefined : last.modRevision - 1);
      if (revision === undefined)
        throw noSuchKey(
          `${key}: no such key; for a directory or a deleted key, specify an earlier revision with --from`,
        );
      const pairs =
        older === undefined
          ? [[revision === 0 ? undefined : await client.get(key, { revision }), last] as const]
          : pairByPath(keysAt(client, key, older, terminal), keysAt(client, key, newer, terminal));
      let [keys, changes, patches] = [0, 0, ""];
      for await (const [before, after] of pairs) {
        keys += 1;
        if (before && after && Buffer.compare(before.value, after.value) === 0) continue;
        changes += 1;
        const path = escapeLine((before ?? after)?.path ?? key);
        const names = [
          `${path} at revision ${revision}${before ? "" : " (does not exist)"}`,
          `${path} at revision ${after?.modRevision ?? newer ?? "now"}${after ? "" : " (does not exist)"}`,
        ] as const;
        const patch = patchBetween(names, textOf(before?.value), textOf(after?.value));
        if (output.structured) patches += patch;
        else await output.print(patch);
      }
      if (keys === 0) throw noSuchKey(`${key}: no keys at or below this path, at either revision`);
      if (changes === 0) return;
      const end = older === undefined || keys === 1 ? (last?.modRevision ?? newer) : newer;
      output.document({ key, from: revision, to: end ?? null, diff: patches }, () => "");
      context.exitWith(exitCode.failed);
    });
    await comparing.catch(rethrowReadError);
  },
});

function noSuchKey(message: string): CommandFailure {
  return new CommandFailure(exitCode.usage, message);
}

/** Yields a key and those below it. A user who may read only the key itself gets that, with a note. */
async function* keysAt(
  client: Quorate,
  key: string,
  revision: number | undefined,
  terminal: Terminal,
): AsyncGenerator<Entry> {
  let isFirst = true;
  try {
    for await (const entry of client.walk(key, { revision })) {
      isFirst = false;
      yield entry;
    }
  } catch (error) {
    if (!hasCode(error, "PERMISSION_DENIED")) throw error;
    const own = await client.get(key, { revision });
    if (own === undefined) throw error;
    terminal.error(`quorate: no permission to compare the keys below ${key}`);
    if (isFirst) yield own;
  }
}

/** Pairs the entries of two walks that have the same path. */
async function* pairByPath(
  older: AsyncIterator<Entry, void>,
  newer: AsyncIterator<Entry, void>,
): AsyncGenerator<readonly [before: Entry | undefined, after: Entry | undefined]> {
  const next = async (entries: AsyncIterator<Entry, void>): Promise<Entry | undefined> =>
    (await entries.next()).value ?? undefined;
  let [before, after] = [await next(older), await next(newer)];
  while (before !== undefined || after !== undefined) {
    const order =
      before && after ? Buffer.compare(bytesOfName(before.path), bytesOfName(after.path)) : before ? -1 : 1;
    yield [order <= 0 ? before : undefined, order >= 0 ? after : undefined];
    if (order <= 0) before = await next(older);
    if (order >= 0) after = await next(newer);
  }
}

/** As in diff(1), a failed read must not exit with the code that means a difference. */
async function rethrowReadError(error: unknown): Promise<never> {
  const { exitCodeOf } = await import("../../errors/cluster-error.ts");
  if (exitCodeOf(error) !== exitCode.failed || !(error instanceof Error)) throw error;
  throw new CommandFailure(exitCode.usage, error.message, { cause: error });
}

/** Converts a value to text for diffing. A binary value becomes a single line of base64. */
function textOf(value: Uint8Array | undefined): string {
  if (value === undefined || value.byteLength === 0) return "";
  const shown = valueOnScreen(value);
  if (shown === undefined) return `(binary) ${Buffer.from(value).toString("base64")}\n`;
  // A missing newline at the end counts as a difference, too.
  return value.at(-1) === 0x0a ? shown : shown.slice(0, -1);
}
