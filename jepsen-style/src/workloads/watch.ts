import type { Limits } from "../apis/limits.js";
import type { Store } from "../apis/store.js";
import type { Workload } from "./workload.js";
import { noSuchFunction, storeClients } from "./workload-client.js";

/** The key prefix for this workload. */
const PREFIX = "/jepsen/watch/";

/** The fraction of operations that are watches. */
const WATCH_SHARE = 0.3;

/**
 * The number of operations before a worker moves to the next key. Kept small because each watch replays the
 * key's entire history.
 */
const OPERATIONS_PER_KEY = 30;

type Step = readonly ["append", string, number] | readonly ["r", string, readonly number[] | null];

/** Returns every value that the key has had, by watching from its first revision to its current one. */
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
 * Tests puts and full-history watches on keys under `/jepsen/watch`. Each put is modelled as a list append
 * and each watch as a list read, so missing, duplicated or reordered events show up as anomalies.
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
