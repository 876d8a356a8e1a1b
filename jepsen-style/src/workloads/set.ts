import type { Quorate } from "#sdk";
import { callsOf, situation } from "./situation.ts";
import type { Workload } from "./workload.ts";
import { clientOf, noSuchFunction } from "./workload-client.ts";

/** The key prefix for this workload. Each set is a directory whose children are the elements. */
const PREFIX = "/jepsen/set/";

/**
 * Fraction of operations that are reads. It is low because reads are large, and the workload looks for lost
 * adds.
 */
const READ_SHARE = 0.2;

/** The page size. It is small so that reads exercise pagination at a fixed revision. */
const PAGE_NODES = 100;

/**
 * Sets per key. Workers move on to the next after some operations, since every read in the history contains
 * all elements.
 */
const SETS_PER_KEY = 20;
const OPERATIONS_PER_SET = 500;

async function readAll(quorate: Quorate, directory: string, timeoutMs: number): Promise<string[]> {
  const elements: string[] = [];
  let page = await quorate.list(directory, { keysOnly: true, limit: PAGE_NODES, timeoutMs });
  // Keep the first page's revision, because later pages report the store's current revision instead.
  const { revision } = page;
  for (;;) {
    elements.push(...page.nodes.map(({ path }) => path.slice(directory.length + 1)));
    const after = page.nodes.at(-1)?.path;
    if (!page.more || after === undefined) return elements;
    page = await quorate.list(directory, { keysOnly: true, limit: PAGE_NODES, after, revision, timeoutMs });
  }
}

/**
 * Sets under `/jepsen/set`: every added element must stay, and appear in every later list of its directory.
 */
export const setWorkload: Workload = {
  name: "set",
  functions: ["add", "read"],
  situations: () => [
    callsOf("add", "elements", "none lost"),
    situation(
      "lists of several pages",
      "all of one revision",
      (_, { value }) => Array.isArray(value) && value.length > PAGE_NODES,
    ),
  ],
  client: clientOf(["read"], async (quorate, invoke, { timeoutMs }) => {
    const directory = PREFIX + invoke.key;
    switch (invoke.f) {
      case "add":
        await quorate.put(`${directory}/${invoke.value}`, "", { timeoutMs });
        return { type: "ok", value: invoke.value };
      case "read":
        return { type: "ok", value: await readAll(quorate, directory, timeoutMs) };
      default:
        throw noSuchFunction("set", invoke);
    }
  }),
  generator: (worker, keys, random) => {
    let operations = 0;
    let added = 0;
    return {
      next: () => {
        const set = Math.floor(operations++ / OPERATIONS_PER_SET) % SETS_PER_KEY;
        const key = `${random.pick(keys)}-${set}`;
        return random.chance(READ_SHARE)
          ? { f: "read", key, value: null }
          : { f: "add", key, value: `${worker}.${++added}` };
      },
      completed: () => undefined,
    };
  },
  finalGenerator: (keys) =>
    keys.flatMap((key) =>
      Array.from({ length: SETS_PER_KEY }, (_, set) => ({ f: "read", key: `${key}-${set}`, value: null })),
    ),
  model: { name: "set" },
};
