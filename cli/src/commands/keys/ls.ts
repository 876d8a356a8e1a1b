import { exportMetadata } from "#common/backup/exported-key";
import { nameOf } from "#common/key-paths";
import type { Entry, ListedNode, WalkOptions } from "#sdk";
import type { Options } from "../../arguments/option.ts";
import { isSelected } from "../../arguments/prefix.ts";
import { readOf, readOptions } from "../../arguments/read-options.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { type CommandContext, defineCommand } from "../../command.ts";
import { keyJson, valueJson, valueLine } from "../../output/entry.ts";
import { historyJson } from "../../output/json.ts";
import type { ListOutput } from "../../output/output.ts";
import { type Column, tableLines } from "../../output/table.ts";
import { walkKeysWithoutSlash } from "./all-keys.ts";
import { wholeStore } from "./foreign-names.ts";
import { listAll, warnOfEtcdPrefix } from "./listing.ts";
import { notFound, nothingBelow } from "./not-found.ts";

const columns: readonly Column[] = [
  { heading: "NAME", align: "left" },
  { heading: "CHILDREN", align: "right", optional: true },
  { heading: "VERSION", align: "right" },
  { heading: "CREATED", align: "right", optional: true },
  { heading: "MODIFIED", align: "right" },
  { heading: "LEASE", align: "right", optional: true },
];

const sizeColumn: Column = { heading: "SIZE", align: "right" };

/** The options that `ls` and `find` share. */
export const listingOptions = {
  long: { type: "boolean", short: "l", describe: "Also show versions and revisions" },
  values: { type: "boolean", describe: "Also print the values" },
  size: { type: "boolean", describe: "Add a last column with each value's size in bytes; reads the values" },
  limit: { type: "string", short: "n", value: "COUNT", describe: "Maximum number of keys" },
} as const satisfies Options;

/** `quorate ls [PATH]`: lists the children of a directory, one per line. Directory names end in a slash. */
export const ls = defineCommand({
  name: "ls",
  summary: "List the children of a path; exits 1 if there are none",
  positionals: {
    path: {
      describe: "The directory to list (default: /, plus keys without a leading slash)",
      completes: "key",
      directory: true,
    },
  },
  options: {
    ...listingOptions,
    recursive: { type: "boolean", short: "r", describe: "List the whole subtree" },
    ...readOptions,
  },
  paged: true,
  examples: [
    ["quorate ls /app", "List the names below /app; directories end in /"],
    ["quorate ls /app --recursive --output jsonl", "Print one key per line, for a script"],
  ],
  async run(argv, context) {
    const { path = "/" } = argv;
    const isAll = argv.path === undefined;
    const limit = wholeNumber("limit", argv.limit, 1);
    const read = { ...readOf(argv), keysOnly: !argv.values && !argv.size };
    if (argv.recursive) {
      const found = await listBelow(path, read, { ...argv, limit, isAll }, context);
      if (found === 0 && path !== "/") {
        throw nothingBelow(path, context.prefix);
      }
      return;
    }
    const { terminal, output } = context;
    const { revision, nodes, more, history } = await withClient(
      context,
      { session: "none" },
      async (client) => {
        const listing = await listAll(client, path, read, limit);
        const nodes = [...listing.nodes];
        let { more } = listing;
        for await (const entry of isAll && !more ? walkKeysWithoutSlash(client, read) : []) {
          more = nodes.length === limit;
          if (more) break;
          nodes.push({ path: entry.path, entry, childCount: 0 });
        }
        return { revision: listing.revision, nodes, more, history: client.historyId };
      },
    );
    if (output.structured) {
      const listed = nodes.map((node) => ({
        ...nodeJson(node, argv.values),
        ...sizeJson(node.entry, argv.size),
      }));
      output.document({ path, revision, ...historyJson(history), more, nodes: listed }, () => "", listed);
    } else if (nodes.length > 0) {
      const lines = argv.long
        ? tableLines(
            argv.size ? [...columns, sizeColumn] : columns,
            nodes.map((node) => [...nodeRow(node), ...sizeCell(node.entry, argv.size)]),
            terminal.columns,
          )
        : nodes.map((node) => {
            const value = argv.values && node.entry !== undefined ? `\t${valueLine(node.entry.value)}` : "";
            return [`${nodeName(node)}${value}`, ...sizeCell(node.entry, argv.size)].join("\t");
          });
      terminal.out(`${lines.join("\n")}\n`);
    }
    if (nodes.length === 0 && path !== "/") {
      throw notFound(path, "nothing below it");
    }
    if (more) terminal.error(`quorate: only the first ${nodes.length} are shown; raise --limit to see more`);
  },
});

/** How to print a recursive list. */
interface BelowFormat {
  readonly long: boolean;
  readonly values: boolean;
  readonly size?: boolean;
  /** Selects the keys to print; by default all. */
  readonly matches?: (entry: Entry) => boolean;
  readonly limit: number | undefined;
  /** Whether to also list the keys without a leading slash. */
  readonly isAll?: boolean;
}

/** Prints all keys in the subtree, holding at most one page in memory. Returns the number printed. */
export async function listBelow(
  path: string,
  read: WalkOptions,
  { long, values, size = false, matches, isAll = false, limit = Number.POSITIVE_INFINITY }: BelowFormat,
  context: CommandContext,
): Promise<number> {
  warnOfEtcdPrefix(path, context.terminal);
  return withClient(context, { session: "none" }, async (client) => {
    const nodes = context.output.list("nodes");
    let listed = 0;
    async function* walkEntries(): AsyncGenerator<Entry> {
      yield* client.walk(context.prefix === "" ? wholeStore : path, read);
      if (isAll) yield* walkKeysWithoutSlash(client, read);
    }
    for await (const entry of walkEntries()) {
      if (matches?.(entry) === false || !isSelected(context.prefix, entry.path)) continue;
      if (listed >= limit) {
        context.terminal.error(`quorate: only the first ${listed} are shown; raise --limit to see more`);
        break;
      }
      listed += 1;
      await addEntry(nodes, entry, { long, values, size });
    }
    nodes.end();
    return listed;
  });
}

/** Prints a key on a line of its own. */
export function addEntry(
  nodes: ListOutput,
  entry: Entry,
  { long, values, size = false }: Pick<BelowFormat, "long" | "values" | "size">,
): Promise<void> {
  return nodes.add(
    () => ({ ...keyJson(entry, values), ...sizeJson(entry, size) }),
    () => {
      const value = values ? [valueLine(entry.value)] : [];
      return `${[entryLine(entry, long), ...value, ...sizeCell(entry, size)].join("\t")}\n`;
    },
  );
}

function sizeCell(entry: Entry | undefined, isShown: boolean): string[] {
  return isShown ? [String(entry?.value.length ?? "-")] : [];
}

function sizeJson(entry: Entry | undefined, isShown: boolean): object {
  return isShown && entry !== undefined ? { size: entry.value.length } : {};
}

function entryLine(
  { path, version, createRevision, modRevision, lease, exactLease }: Entry,
  long: boolean,
): string {
  return (long ? [path, version, createRevision, modRevision, exactLease ?? lease] : [path]).join("\t");
}

function nodeName(node: ListedNode): string {
  if (!node.path.startsWith("/")) return node.path;
  const name = nameOf(node.path);
  return node.childCount > 0 ? `${name}/` : name;
}

function nodeRow(node: ListedNode): string[] {
  const entry = node.entry;
  const attributes =
    entry === undefined
      ? ["-", "-", "-", "-"]
      : [entry.version, entry.createRevision, entry.modRevision, entry.exactLease ?? entry.lease];
  return [nodeName(node), String(node.childCount), ...attributes.map((attribute) => String(attribute))];
}

function nodeJson(node: ListedNode, withValue: boolean): object {
  const place = { key: node.path, children: node.childCount };
  if (node.entry === undefined) return place;
  return { ...place, ...(withValue ? valueJson(node.entry.value) : {}), ...exportMetadata(node.entry) };
}
