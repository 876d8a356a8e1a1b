import { open } from "node:fs/promises";
import type { MutationOptions } from "@quorate/sdk";
import { fenceOptions, readFence } from "../../arguments/fence-options.js";
import { withClient } from "../../client/client.js";
import { type CommandContext, defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { readLines } from "../../files/text.js";
import { keyProgress } from "../../output/progress.js";
import { count } from "../../output/quantity.js";
import { splitIntoBatches } from "./batches.js";
import { differenceLine, differences } from "./differences.js";
import type { ExportedKey } from "./exported-key.js";
import { type PlacedKey, parseExportedKeys, SPLIT_ADVICE } from "./exported-keys.js";
import { pathWithSlash } from "./foreign-names.js";
import { addSlashes } from "./slashes.js";

/** `quorate import`: imports the output of `quorate export`. */
export const importCommand = defineCommand({
  name: "import",
  summary: "Import keys from the output of `quorate export`",
  details:
    "Accepts JSON Lines, YAML, and the output of `consul kv export` and `etcdctl get --prefix -w json`. Existing keys are overwritten, and other keys are kept. Keys are written in batches. If an import fails, run it again with --changed, which is faster and avoids watch events for unchanged keys. Leased keys are skipped.",
  positionals: { file: { describe: "The file; - for stdin", default: "-", completes: "file" } },
  options: {
    changed: { type: "boolean", describe: "Write only keys whose value differs" },
    leased: { type: "boolean", describe: "Also import leased keys, without their leases" },
    slash: {
      type: "boolean",
      describe:
        'Add a leading "/" to etcd keys that lack one: `foo` becomes `/foo`, which etcd clients no longer find as `foo`',
    },
    dryRun: {
      type: "boolean",
      describe:
        "Check the file and print what would be written, without writing; add --changed to list each key that would change",
    },
    ...fenceOptions,
  },
  examples: [
    ["quorate import app.jsonl", "Import from a file"],
    ["quorate import app.yaml --changed --dry-run", "Preview the changes"],
    [
      "quorate export /app --endpoints a:7400 | quorate import --endpoints b:7400",
      "Copy keys from one cluster to another",
    ],
  ],
  async run({ file, changed, leased, slash, dryRun, fenceKey, fenceToken }, context) {
    const fenced = readFence(fenceKey, fenceToken);
    const read: Read = { keys: 0, leftOut: 0, flagged: 0, slashless: 0 };
    const input = file === "-" ? context.terminal.input() : await opened(file);
    const { op } = await import("@quorate/sdk");
    const check = ({ key, value }: ExportedKey): unknown => op.put(key, value);
    const found = parseExportedKeys(readLines(rejectGzip(input), "import", SPLIT_ADVICE));
    const keys = selectKeys(slash ? addSlashes(found) : found, leased, read, check);
    let different = { created: 0, overwritten: 0 };
    // Checking a file needs no cluster.
    if (dryRun && !changed) for await (const _ of keys);
    else different = await importKeys(keys, { changed, dryRun, fenced }, context);
    if (read.leftOut > 0) {
      context.terminal.error(
        `quorate: left out ${count(read.leftOut, "key")} attached to a lease; --leased imports them`,
      );
    }
    if (read.flagged > 0) {
      context.terminal.error(
        `quorate: ${count(read.flagged, "key")} had flags, which are lost: Quorate keys have no flags`,
      );
    }
    if (read.slashless > 0) {
      context.terminal.error(
        `quorate: ${count(read.slashless, "key")} without a leading "/": \`foo\` is named \`etcd:foo\` here; --slash makes it \`/foo\``,
      );
    }
    if (read.keys + read.leftOut === 0) {
      context.terminal.error("quorate: the input holds no keys, so nothing was imported");
    }
    const verb = dryRun ? "would import" : "imported";
    const { keys: taken, leftOut } = read;
    context.output.document({ keys: taken, leftOut, ...(changed ? different : {}) }, () => {
      if (!changed) return `${verb} ${count(read.keys, "key")}\n`;
      const { created, overwritten } = different;
      return `${verb} ${count(created + overwritten, "key")} of ${read.keys}, ${created} of them new\n`;
    });
  },
});

/** Counters for the export records read so far. */
interface Read {
  keys: number;
  leftOut: number;
  /** The number of keys that had flags in Consul. */
  flagged: number;
  /** The number of etcd keys that --slash would turn into paths. */
  slashless: number;
}

/**
 * Writes and counts the keys. With `changed`, skips those that are identical in the cluster. A dry run prints
 * the keys instead of writing them.
 */
async function importKeys(
  keys: AsyncIterable<ExportedKey>,
  {
    changed,
    dryRun,
    fenced,
  }: { readonly changed: boolean; readonly dryRun: boolean; readonly fenced: MutationOptions },
  context: CommandContext,
): Promise<{ created: number; overwritten: number }> {
  const { op } = await import("@quorate/sdk");
  const onProgress = keyProgress(context.terminal, changed ? "compared" : "imported");
  const counted = { created: 0, overwritten: 0 };
  let done = 0;
  let written = 0;
  await withClient(context, { session: dryRun ? "none" : "brief", uploads: true }, async (client) => {
    for await (const batch of splitIntoBatches(keys)) {
      const different = changed ? await differences(client, batch) : [];
      for (const { present } of different) counted[present === undefined ? "created" : "overwritten"] += 1;
      const due = changed ? different : batch;
      if (dryRun) {
        if (!context.output.structured) context.terminal.out(different.map(differenceLine).join(""));
        await context.terminal.ready();
      } else if (due.length > 0) {
        await client.txn({ then: due.map(({ key, value }) => op.put(key, value)) }, fenced);
        written += due.length;
      }
      done += batch.length;
      onProgress(done);
    }
  }).catch((error: unknown) => {
    if (written > 0)
      context.terminal.error(
        `quorate: the import stopped after ${count(written, "key")}, which remain written`,
      );
    throw error;
  });
  return counted;
}

/** The gzip magic number. */
const GZIP_MARK = [0x1f, 0x8b];

/** Passes the input through. @throws CommandFailure (usage) when it is gzip-compressed, like a backup. */
async function* rejectGzip(input: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let isFirst = true;
  for await (const chunk of input) {
    if (isFirst && GZIP_MARK.every((byte, at) => chunk[at] === byte)) {
      throw new CommandFailure(
        exitCode.usage,
        "import: the input is compressed. For a backup, use `quorate backup restore` or `quorate backup export FILE | quorate import`; otherwise decompress it with `gunzip` first",
      );
    }
    isFirst = false;
    yield chunk;
  }
}

async function opened(file: string): Promise<AsyncIterable<Uint8Array>> {
  try {
    return (await open(file)).createReadStream();
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new CommandFailure(exitCode.usage, `import: ${reason}`, { cause });
  }
}

/**
 * Yields the keys to import, and updates the counters in `read`. `check` throws for a key that cannot be
 * written.
 */
async function* selectKeys(
  keys: AsyncIterable<PlacedKey>,
  leased: boolean,
  read: Read,
  check: (key: ExportedKey) => unknown,
): AsyncGenerator<ExportedKey> {
  for await (const { exported, line, hasFlags } of keys) {
    try {
      check(exported);
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause);
      throw new CommandFailure(exitCode.usage, `import: line ${line}: ${reason}`, { cause });
    }
    if (exported.leased && !leased) read.leftOut += 1;
    else {
      read.keys += 1;
      if (hasFlags) read.flagged += 1;
      if (pathWithSlash(exported.key) !== undefined) read.slashless += 1;
      yield exported;
    }
  }
}
