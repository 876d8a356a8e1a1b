import { wholeNumber } from "../../arguments/whole-number.js";
import { withClient } from "../../client/client.js";
import { defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { valueOnScreen } from "../../output/entry.js";

/** `quorate diff KEY`: shows the last change to a key, or the difference between two revisions. */
export const diff = defineCommand({
  name: "diff",
  summary: "Show the changes to a key's value; exits 1 if it changed, 2 if the values cannot be compared",
  positionals: { key: { describe: "An absolute path", required: true, completes: "key" } },
  options: {
    from: {
      type: "string",
      value: "REVISION",
      describe: "The older revision (default: the one before the last change)",
    },
    to: { type: "string", value: "REVISION", describe: "The newer revision (default: the current one)" },
  },
  paged: true,
  examples: [
    ["quorate diff /app/config", "Show the last change"],
    ["quorate diff /app/config --from 42", "Show all changes since revision 42"],
  ],
  async run({ key, from, to }, context) {
    const newer = wholeNumber("to", to, 1);
    const older = wholeNumber("from", from, 1);
    const reading = withClient(context, { session: "none" }, async (client) => {
      const last = await client.get(key, newer === undefined ? {} : { revision: newer });
      const revision = older ?? (last === undefined ? undefined : last.modRevision - 1);
      if (revision === undefined)
        throw new CommandFailure(
          exitCode.usage,
          `${key}: no such key; specify an earlier revision with --from`,
        );
      const first = revision === 0 ? undefined : await client.get(key, { revision });
      return {
        before: { revision, entry: first },
        after: { revision: last?.modRevision ?? newer, entry: last },
      };
    });
    const { before, after } = await reading.catch(rethrowReadError);
    const [old, now] = [before, after].map(({ entry }) => textOf(entry?.value));
    if (old === now) return;
    const { patchBetween } = await import("./patch.js");
    const names = [
      `${key} at revision ${before.revision}`,
      `${key} at revision ${after.revision ?? "now"}`,
    ] as const;
    const shown = patchBetween(names, old ?? "", now ?? "");
    context.output.document(
      { key, from: before.revision, to: after.revision ?? null, diff: shown },
      () => shown,
    );
    context.exitWith(exitCode.failed);
  },
});

/** As in diff(1), a failed read must not exit with the code that means a difference. */
async function rethrowReadError(error: unknown): Promise<never> {
  const { exitCodeOf } = await import("../../errors/cluster-error.js");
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
