import type { Limits } from "../apis/limits.ts";
import type { Change, Store } from "../apis/store.ts";
import { noted } from "./situation.ts";
import type { Completion, Workload } from "./workload.ts";
import { noSuchFunction, storeClients } from "./workload-client.ts";

/** The key prefix for this workload. */
const PREFIX = "/jepsen/watch/";

/** What a worker does with a key. The first read replays its history; the second needs live events. */
const ROUND = ["append", "r", "append", "append", "append", "r"] as const;

/**
 * The number of operations before a worker moves to the next key. Kept small because each watch replays the
 * key's entire history.
 */
const OPERATIONS_PER_KEY = 30;

/** How long a watch may stay open, in milliseconds: longer than a round whose operations all time out. */
const WATCH_MS = 60_000;

const REPLAYED = "replayed";
const LIVE = "live";
const NO_LIVE_EVENT = "DEADLINE_EXCEEDED: an open watch did not deliver a change in time";

type Step = readonly ["append", string, number] | readonly ["r", string, readonly number[] | null];

/** A watch from a key's first revision, which stays open between a client's operations. */
interface OpenWatch {
  readonly key: string;
  readonly events: AsyncIterator<Change>;
  readonly ending: AbortController;
  readonly delivered: Change[];
}

const watches = new WeakMap<Store, OpenWatch>();

/**
 * Returns what the client's watch has delivered, once it has reached the key's current revision. A late event
 * therefore delays or fails the read, but never shortens its result.
 */
async function readWatch(store: Store, key: string, limits: Limits): Promise<Completion> {
  const path = PREFIX + key;
  const entry = await store.get(path, limits);
  if (entry === undefined) return { type: "ok", value: [["r", key, []]] };
  const previous = watches.get(store);
  // Only a watch that has not failed is put back.
  watches.delete(store);
  let watch = previous;
  if (watch?.key !== key) {
    await watch?.events.return?.();
    const ending = new AbortController();
    const watched = { path, below: false, fromRevision: entry.createRevision };
    const events = store.watch(watched, { timeoutMs: WATCH_MS, signal: ending.signal });
    watch = { key, events: events[Symbol.asyncIterator](), ending, delivered: [] };
  }
  const { events, ending, delivered } = watch;
  const known = delivered.length;
  const timer = setTimeout(() => ending.abort(), limits.timeoutMs);
  try {
    while ((delivered.at(-1)?.revision ?? 0) < entry.modRevision) {
      const next = await events.next();
      if (next.done) return { type: "fail", error: `the watch ended before revision ${entry.modRevision}` };
      delivered.push(next.value);
    }
  } catch (error) {
    if (watch === previous && ending.signal.aborted) return { type: "fail", error: NO_LIVE_EVENT };
    throw error;
  } finally {
    clearTimeout(timer);
  }
  if (!ending.signal.aborted) watches.set(store, watch);
  const values = delivered.flatMap(({ text }) => (text === null ? [] : Number(text)));
  const note = watch === previous ? LIVE : REPLAYED;
  return { type: "ok", value: [["r", key, values]], ...(delivered.length > known && { note }) };
}

/**
 * Tests puts and full-history watches on keys under `/jepsen/watch`. Each put is modelled as a list append
 * and each watch as a list read, so missing, duplicated or reordered events show up as anomalies.
 */
export const watchWorkload: Workload = {
  name: "watch",
  functions: ["txn"],
  situations: () => [
    noted(REPLAYED, "replays", "all complete and in order"),
    {
      ...noted(LIVE, "waits for live events", "all complete and in order"),
      isMiss: (completion) => completion.type === "fail" && completion.error === NO_LIVE_EVENT,
    },
  ],
  ...storeClients([], async (store, invoke, limits) => {
    const [step] = invoke.value as readonly Step[];
    if (invoke.f !== "txn" || step === undefined) throw noSuchFunction("watch", invoke);
    const [f, key, element] = step;
    if (f === "r") return readWatch(store, key, limits);
    await store.put(PREFIX + key, String(element), limits);
    return { type: "ok", value: invoke.value };
  }),
  generator: (worker, keys, random) => {
    let operations = 0;
    let key = "";
    return {
      next: () => {
        const number = operations++;
        const position = number % ROUND.length;
        if (position === 0) key = `${random.pick(keys)}-${Math.floor(number / OPERATIONS_PER_KEY)}`;
        const isWatch = ROUND[position] === "r";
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
