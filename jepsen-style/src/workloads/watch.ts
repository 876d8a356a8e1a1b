import type { Limits } from "../apis/limits.js";
import type { Store } from "../apis/store.js";
import type { Workload } from "./workload.js";
import { noSuchFunction, storeClients } from "./workload-client.js";

/** The path of the watched keys. */
const PREFIX = "/jepsen/watch/";

/** Share of watches. */
const WATCH_SHARE = 0.3;

/**
 * Operations of a worker before it moves on to the next key: a watch from a key's first revision needs its
 * entire history.
 */
const OPERATIONS_PER_KEY = 30;

type Step = readonly ["append", string, number] | readonly ["r", string, readonly number[] | null];

/** Every value that the key has had, as reported by a watch from its first revision to its present one. */
async function watchedValues(store: Store, path: string, limits: Limits): Promise<number[]> {
  const entry = await store.get(path, limits);
  if (entry === undefined) return [];
  const values: number[] = [];
  for await (const event of store.watch({ path, below: false, fromRevision: entry.createRevision }, limits)) {
    if (event.revision > entry.modRevision) break;
    if (event.text !== null) values.push(Number(event.text));
    if (event.revision === entry.modRevision) break;
  }
  return values;
}

/**
 * Keys under `/jepsen/watch`: puts, and watches over a key's entire history. Each watch reads a list to which
 * every put appended, so an event that is missing, duplicated or out of order contradicts other watches, or
 * the puts.
 */
export const watchWorkload: Workload = {
  name: "watch",
  functions: ["txn"],
  ...storeClients([], async (store, invoke, limits) => {
    const [step] = invoke.value as readonly Step[];
    if (invoke.f !== "txn" || step === undefined) throw noSuchFunction("watch", invoke);
    const [f, key, element] = step;
    if (f === "r") {
      return { type: "ok", value: [["r", key, await watchedValues(store, PREFIX + key, limits)]] };
    }
    await store.put(PREFIX + key, String(element), limits);
    return { type: "ok", value: invoke.value };
  }),
  generator: (worker, keys, random) => {
    let operations = 0;
    return {
      next: () => {
        const number = operations++;
        const key = `${random.pick(keys)}-${Math.floor(number / OPERATIONS_PER_KEY)}`;
        const isWatch = random.chance(WATCH_SHARE);
        // Elements are unique, because they end in the worker's number.
        const step: Step = isWatch ? ["r", key, null] : ["append", key, number * 1_000 + worker];
        return { f: "txn", value: [step] };
      },
      completed: () => undefined,
    };
  },
  // No final operations: the keys' first revisions may have been compacted by then.
  finalGenerator: () => [],
  model: { name: "list-append" },
};
