import type { Entry, ListedNode, ListOptions, Quorate } from "#sdk";
import { readOf, readOptions } from "../../arguments/read-options.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { keyJson, valueLine } from "../../output/entry.ts";
import { type PathTree, pathTree, treeLines } from "../../output/path-tree.ts";
import { walkKeysWithoutSlash } from "./all-keys.ts";
import { listAll } from "./listing.ts";
import { notFound } from "./not-found.ts";

/** `quorate tree [PATH]`: draws a subtree. */
export const tree = defineCommand({
  name: "tree",
  summary: "Print a subtree as a tree; exits 1 if it is empty",
  positionals: {
    path: {
      describe: "The root of the tree (default: /, plus keys without a leading slash)",
      completes: "key",
      directory: true,
    },
  },
  options: {
    values: { type: "boolean", describe: "Also show the values" },
    depth: {
      type: "string",
      short: "L",
      value: "LEVELS",
      describe: "Maximum depth; a name that ends in / has keys below it",
    },
    ...readOptions,
  },
  paged: true,
  examples: [
    ["quorate tree /app --values", "Show a subtree with its values"],
    ["quorate tree --depth 2", "Show an overview of a large store"],
  ],
  async run(argv, context) {
    const { path = "/" } = argv;
    const depth = wholeNumber("depth", argv.depth, 1);
    const read = { ...readOf(argv), keysOnly: !argv.values };
    const { revision, places } = await withClient(context, { session: "none" }, async (client) => {
      const found = await (depth === undefined
        ? allLevels(client, path, read)
        : levels(client, path, read, depth));
      if (argv.path !== undefined) return found;
      for await (const entry of walkKeysWithoutSlash(client, read)) found.places.push(placeOf(entry));
      return found;
    });
    const entries = places.flatMap(({ entry }) => entry ?? []);
    const truncated = new Set(places.flatMap((place) => (place.childCount > 0 ? place.path : [])));
    const drawn = pathTree(path, places);
    const empty = places.length === 0 && path !== "/";
    const label = ({ path: key, entry }: PathTree) =>
      (truncated.has(key) ? "/" : "") +
      (argv.values && entry !== undefined ? ` = ${valueLine(entry.value)}` : "");
    if (!empty || context.output.structured) {
      context.output.document(
        { revision, ...treeJson(drawn, argv.values, truncated) },
        () =>
          treeLines(drawn, label)
            .map((line) => `${line}\n`)
            .join(""),
        entries.map((entry) => keyJson(entry, argv.values)),
      );
    }
    if (empty) throw notFound(path, "no keys at or below this path");
  },
});

/** The nodes of a tree. `childCount` counts only the omitted children. */
interface Places {
  readonly revision: number | undefined;
  readonly places: ListedNode[];
}

function placeOf(entry: Entry): ListedNode {
  return { path: entry.path, entry, childCount: 0 };
}

async function allLevels(client: Quorate, path: string, read: ListOptions): Promise<Places> {
  const walk = client.walk(path, read);
  const places: ListedNode[] = [];
  for await (const entry of walk) places.push(placeOf(entry));
  return { revision: walk.revision, places };
}

/** Lists one directory at a time, at one revision, so that the keys below `depth` are never read. */
async function levels(client: Quorate, path: string, read: ListOptions, depth: number): Promise<Places> {
  const top = await listAll(client, path, read);
  const revision = read.revision ?? top.revision;
  const options = {
    ...read,
    revision,
    ...(read.consistency === "serializable" && { minRevision: revision }),
  };
  const own = path === "/" ? undefined : await client.get(path, options);
  const places = own === undefined ? [] : [placeOf(own)];
  const add = async (nodes: readonly ListedNode[], level: number): Promise<void> => {
    for (const node of nodes) {
      const descends = node.childCount > 0 && level < depth;
      places.push(descends ? { ...node, childCount: 0 } : node);
      if (descends) await add((await listAll(client, node.path, options)).nodes, level + 1);
    }
  };
  await add(top.nodes, 1);
  return { revision, places };
}

function treeJson(drawn: PathTree, withValues: boolean, truncated: ReadonlySet<string>): object {
  return {
    ...(truncated.has(drawn.path) && { truncated: true }),
    ...(drawn.entry === undefined ? { key: drawn.path } : keyJson(drawn.entry, withValues)),
    children: [...drawn.children.values()].map((child) => treeJson(child, withValues, truncated)),
  };
}
