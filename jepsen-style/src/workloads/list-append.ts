import type { Limits } from "../apis/limits.ts";
import type { Store } from "../apis/store.ts";
import { situation } from "./situation.ts";
import type { Completion, Workload } from "./workload.ts";
import { noSuchFunction, storeClients } from "./workload-client.ts";

/** The key prefix for this workload. Each list is stored in one key as a JSON array. */
const PREFIX = "/jepsen/list/";

/** Maximum number of reads and appends in a transaction. */
const STEPS_MAX = 4;

/**
 * Lists per key. Workers move on to the next after some transactions, so that lists stay short enough to be
 * read often.
 */
const LISTS_PER_KEY = 20;
const TRANSACTIONS_PER_LIST = 60;

type Step = readonly ["append", string, number] | readonly ["r", string, readonly number[] | null];

/** Reads the lists, and writes the appends if none of the lists changed meanwhile. */
async function transact(store: Store, steps: readonly Step[], limits: Limits): Promise<Completion> {
  const names = [...new Set(steps.map(([, name]) => name))];
  const entries = await Promise.all(names.map((name) => store.get(PREFIX + name, limits)));
  const lists = new Map(
    names.map((name, at) => [name, JSON.parse(entries[at]?.text ?? "[]") as readonly number[]]),
  );
  const changed = new Set<string>();
  const value = steps.map((step): Step => {
    const [f, name, element] = step;
    const list = lists.get(name) ?? [];
    if (f === "r") return [f, name, list];
    lists.set(name, [...list, element]);
    changed.add(name);
    return step;
  });
  const succeeded = await store.txn(
    names.map((name, at) => ({
      kind: "modRevision",
      path: PREFIX + name,
      revision: entries[at]?.modRevision ?? 0,
    })),
    [...changed].map((name) => ({ kind: "put", path: PREFIX + name, text: JSON.stringify(lists.get(name)) })),
    limits,
  );
  return succeeded
    ? { type: "ok", value }
    : { type: "fail", error: "another client changed a list", expected: true };
}

/**
 * Tests transactions that read and append to lists under `/jepsen/list`. The checker infers their
 * dependencies from the values read.
 */
export const listAppendWorkload: Workload = {
  name: "list-append",
  functions: ["txn"],
  situations: () => [
    situation(
      "transactions of several steps",
      "strictly serializable",
      ({ value }) => Array.isArray(value) && value.length > 1,
    ),
  ],
  ...storeClients([], (store, invoke, limits) => {
    if (invoke.f !== "txn") throw noSuchFunction("list-append", invoke);
    return transact(store, invoke.value as readonly Step[], limits);
  }),
  generator: (worker, keys, random) => {
    let transactions = 0;
    let appended = 0;
    return {
      next: () => {
        const list = Math.floor(transactions++ / TRANSACTIONS_PER_LIST) % LISTS_PER_KEY;
        const steps = Array.from({ length: 1 + random.below(STEPS_MAX) }, (): Step => {
          const name = `${random.pick(keys)}-${list}`;
          // Elements are unique, because they end in the worker's number.
          return random.chance(0.5) ? ["r", name, null] : ["append", name, ++appended * 1_000 + worker];
        });
        return { f: "txn", value: steps };
      },
      completed: () => undefined,
    };
  },
  finalGenerator: (keys) =>
    keys.map((key) => ({
      f: "txn",
      value: Array.from({ length: LISTS_PER_KEY }, (_, list) => ["r", `${key}-${list}`, null]),
    })),
  model: { name: "list-append" },
};
