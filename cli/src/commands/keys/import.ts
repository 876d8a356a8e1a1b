import { open, stat } from "node:fs/promises";
import { endsLease, reasonToLeave } from "#common/backup/copy-plan";
import { isCompleteExport } from "#common/backup/export-ends";
import { type ClassifiedKey, classifyKeys } from "#common/backup/saved-state";
import { shellWord } from "#common/shell-word";
import type { Quorate } from "#sdk";
import { fenceOptions, readFence } from "../../arguments/fence-options.ts";
import { withoutSlash } from "../../arguments/option.ts";
import { withClient } from "../../client/client.ts";
import { type CommandContext, defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { readLines } from "../../files/text.ts";
import { keyProgress } from "../../output/progress.ts";
import { count } from "../../output/quantity.ts";
import { splitIntoBatches } from "./batches.ts";
import type { ExportedKey } from "./exported-key.ts";
import { type PlacedKey, parseExportedKeys, SPLIT_ADVICE } from "./exported-keys.ts";
import { pathWithSlash, subtreeOf } from "./foreign-names.ts";
import { type ImportRules, importBatch, writeLine } from "./import-batch.ts";
import { LeftAlone } from "./left-alone.ts";
import { Pruning } from "./prune.ts";
import { relocateKeys, relocationOf } from "./relocation.ts";
import { addSlashes } from "./slashes.ts";

/** `quorate import`: imports the output of `quorate export`. */
export const importCommand = defineCommand({
  name: "import",
  summary: "Import keys from the output of `quorate export`",
  details:
    "Accepts JSON Lines, YAML, and the output of `consul kv export` and `etcdctl get --prefix -w json`. Existing keys are overwritten, with their TTL or lease, and other keys are kept. Keys are written in batches. If an import fails, run it again with --changed, which is faster and avoids watch events for unchanged keys. A key keeps its TTL, or returns to its lease if that is alive and is not a session. So that no work is repeated, the state of queues, locks, jobs and partitions is left alone, and a counter of `ids` is not lowered. The command names the keys that it leaves out, and exits with 1 if they include such state from the file.",
  positionals: { file: { describe: "The file; - for stdin", default: "-", completes: "file" } },
  options: {
    changed: { type: "boolean", describe: "Write only keys whose value differs" },
    leased: { type: "boolean", describe: "Import all leased keys as permanent keys" },
    prune: {
      type: "string",
      value: "PATH",
      completes: "key",
      describe:
        "Also delete the keys at and below this path that the file lacks, except the state of recipes; implies --changed",
    },
    assumeComplete: {
      type: "boolean",
      describe:
        "With --prune: use a file that lacks the marks of an export's first and last key, such as one that you wrote",
    },
    recipes: {
      type: "string",
      value: "PATH",
      multiple: true,
      completes: "key",
      describe:
        "Also restore messages and jobs, and lower counters, at and below this path, even if that repeats work",
    },
    from: {
      type: "string",
      value: "PATH",
      completes: "key",
      describe: "With --to: the path that the file's keys are at or below",
    },
    to: {
      type: "string",
      value: "PATH",
      completes: "key",
      describe: "Write the keys here instead of at --from",
    },
    slash: {
      type: "boolean",
      describe:
        'Add a leading "/" to etcd keys that lack one: `foo` becomes `/foo`, which etcd clients no longer find as `foo`',
    },
    dryRun: {
      type: "boolean",
      describe:
        "Check the file, without writing; add --changed to compare it with the cluster, and list each key that would change",
    },
    ...fenceOptions,
  },
  examples: [
    ["quorate import app.jsonl", "Import from a file"],
    ["quorate import app.yaml --changed --dry-run", "Preview the changes"],
    ["quorate import app.jsonl --prune /app", "Also delete the keys that were added since the export"],
    [
      "quorate export /app/blue | quorate import --from /app/blue --to /app/green --recipes /app/green",
      "Copy a subtree of any size",
    ],
    [
      "quorate export /app --endpoints a:7400 | quorate import --recipes /app --endpoints b:7400",
      "Copy keys from one cluster to another",
    ],
  ],
  async run({ file, leased, slash, dryRun, prune, recipes = [], ...argv }, context) {
    if (prune !== undefined) await checkComplete(file, argv.assumeComplete);
    else if (argv.assumeComplete)
      throw new CommandFailure(exitCode.usage, "import: --assume-complete needs --prune");
    const relocation = relocationOf(argv.from, argv.to);
    const changed = argv.changed || prune !== undefined;
    const included = recipes.map((root) => subtreeOf(withoutSlash(root)));
    const includesState = (key: string): boolean => included.some((isWithin) => isWithin(key));
    const rules = { changed, dryRun, leased, includesState, fenced: readFence(argv) };
    const pruning = prune === undefined ? undefined : new Pruning(withoutSlash(prune));
    const tally: Tally = {
      read: 0,
      keys: 0,
      created: 0,
      overwritten: 0,
      detached: 0,
      flagged: 0,
      slashless: 0,
    };
    const left = new LeftAlone();
    const input = file === "-" ? context.terminal.input() : await opened(file);
    const found = parseExportedKeys(linesOf(input));
    const named = slash ? addSlashes(found) : found;
    const placed = relocation === undefined ? named : relocateKeys(named, relocation);
    const keys = selectKeys(checkKeys(placed, tally, pruning), rules, left);
    let deleted: number | undefined;
    // Checking a file needs no cluster.
    if (dryRun && !changed) for await (const _ of keys) tally.keys += 1;
    else {
      await withClient(context, { session: dryRun ? "none" : "brief", uploads: true }, async (client) => {
        await importKeys(client, keys, rules, tally, left, context);
        deleted = await pruning?.run(client, rules, left, context);
      }).catch((error: unknown) => {
        const written = dryRun ? 0 : tally.created + tally.overwritten;
        if (written > 0)
          context.terminal.error(
            `quorate: the import stopped after ${count(written, "key")}, which remain written`,
          );
        throw error;
      });
    }
    for (const line of [...left.lines(), ...notes(tally)]) context.terminal.error(line);
    const { keys: taken, created, overwritten } = tally;
    const differences = changed && { created, overwritten, ...(deleted !== undefined && { deleted }) };
    context.output.document({ keys: taken, leftOut: left.keys, ...differences }, () => {
      const verb = dryRun ? "would import" : "imported";
      if (!changed) return `${verb} ${count(taken, "key")}\n`;
      const pruned = deleted === undefined ? "" : `, and ${dryRun ? "delete" : "deleted"} ${deleted}`;
      return `${verb} ${count(created + overwritten, "key")} of ${taken}, ${created} of them new${pruned}\n`;
    });
    if (dryRun) return;
    // A file does not show whether it is a copy, whose originals are often deleted next.
    if (left.keysFor("recipe") > 0) {
      throw new CommandFailure(
        exitCode.failed,
        `import: left out ${count(left.keysFor("recipe"), "key")} of recipes. All other keys are imported. Unless that would repeat work or IDs, repeat the import with --changed --recipes ${shellWord(relocation?.to ?? "/")}`,
      );
    }
  },
});

/** Counters for the export records so far. */
interface Tally {
  read: number;
  /** The number of keys that were written, or needed no write. */
  keys: number;
  /** The numbers of writes. They are told apart reliably only with --changed. */
  created: number;
  overwritten: number;
  /** The number of writes that make a key with a TTL or a lease permanent. It is known only with --changed. */
  detached: number;
  /** The number of keys that had flags in Consul. */
  flagged: number;
  /** The number of etcd keys that --slash would turn into paths. */
  slashless: number;
}

function* notes({ read, detached, flagged, slashless }: Tally): Generator<string> {
  if (detached > 0)
    yield `quorate: the import removes the TTL or lease of ${count(detached, "key")}, which the file has as permanent`;
  if (flagged > 0)
    yield `quorate: ${count(flagged, "key")} had flags, which are lost: Quorate keys have no flags`;
  if (slashless > 0)
    yield `quorate: ${count(slashless, "key")} without a leading "/": \`foo\` is named \`etcd:foo\` here; --slash makes it \`/foo\``;
  if (read === 0) yield "quorate: the input holds no keys, so nothing was imported";
}

/** Writes and counts the keys. A dry run prints them instead of writing them. */
async function importKeys(
  client: Quorate,
  keys: AsyncIterable<SelectedKey>,
  rules: ImportRules,
  tally: Tally,
  left: LeftAlone,
  { terminal, output }: CommandContext,
): Promise<void> {
  const onProgress = keyProgress(terminal, rules.changed ? "compared" : "imported");
  for await (const batch of splitIntoBatches(keys)) {
    for (const step of await importBatch(client, batch, rules)) {
      if (step.kind === "leave") left.add(step.reason, step.key);
      else tally.keys += 1;
      if (step.kind !== "write") continue;
      tally[step.present === undefined ? "created" : "overwritten"] += 1;
      if (endsLease(step)) tally.detached += 1;
      if (rules.dryRun && !output.structured) terminal.out(writeLine(step));
    }
    await terminal.ready();
    onProgress(tally.keys);
  }
}

/** @throws CommandFailure (usage) unless the file is known to be complete. */
async function checkComplete(file: string, isAssumed: boolean): Promise<void> {
  // A file that cannot be opened is reported below.
  if (file === "-" || (await stat(file).catch(() => undefined))?.isFile() === false) {
    throw new CommandFailure(
      exitCode.usage,
      "import: --prune needs a file, because a pipe that ends early would delete the remaining keys",
    );
  }
  if (isAssumed || (await isCompleteExport(linesOf(await opened(file))))) return;
  throw new CommandFailure(
    exitCode.usage,
    `import: ${file} is not a complete export, and --prune would delete every key that it lacks, so nothing was done. If an export was interrupted, repeat it. If you wrote or edited the file, or another program or release 0.8.0 did, check it with --assume-complete --dry-run, and then import it with --assume-complete`,
  );
}

function linesOf(input: AsyncIterable<Uint8Array>): AsyncIterable<string> {
  return readLines(rejectGzip(input), "import", SPLIT_ADVICE);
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

/** Counts the keys. @throws CommandFailure (usage) for a key that cannot be written. */
async function* checkKeys(
  keys: AsyncIterable<PlacedKey>,
  tally: Tally,
  pruning: Pruning | undefined,
): AsyncGenerator<ExportedKey> {
  const { op } = await import("#sdk");
  for await (const { exported, line, hasFlags } of keys) {
    try {
      op.put(exported.key, exported.value);
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause);
      throw new CommandFailure(exitCode.usage, `import: line ${line}: ${reason}`, { cause });
    }
    tally.read += 1;
    if (hasFlags) tally.flagged += 1;
    if (pathWithSlash(exported.key) !== undefined) tally.slashless += 1;
    pruning?.keep(exported.key);
    yield exported;
  }
}

/** A classified key, in the form that is split into batches. */
type SelectedKey = ClassifiedKey & Pick<ExportedKey, "key" | "value">;

/** Leaves out the keys that the file alone rules out. */
async function* selectKeys(
  keys: AsyncIterable<ExportedKey>,
  rules: ImportRules,
  left: LeftAlone,
): AsyncGenerator<SelectedKey> {
  for await (const classified of classifyKeys(keys)) {
    const reason = reasonToLeave(classified, rules);
    const { exported, role } = classified;
    if (reason === undefined) yield { exported, role, key: exported.key, value: exported.value };
    else left.add(reason, exported.key);
  }
}
