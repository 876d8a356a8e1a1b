import { compare, op, type Quorate } from "#sdk";
import { situation } from "./situation.ts";
import type { Completion, Workload } from "./workload.ts";
import { clientOf, noSuchFunction } from "./workload-client.ts";

/** The key prefix for this workload. */
const PREFIX = "/jepsen/queue/";

/** The fraction of operations that are enqueues. The rest are dequeues, so queues are often empty. */
const ENQUEUE_SHARE = 0.5;

/** Takes the oldest element; retries if another client deleted it first. */
async function dequeue(quorate: Quorate, path: string, timeoutMs: number): Promise<Completion> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const leftMs = Math.max(1, deadline - performance.now());
    const { nodes } = await quorate.list(path, { limit: 1, timeoutMs: leftMs });
    const [first] = nodes;
    if (first === undefined) return { type: "ok", value: null };
    const { succeeded, results } = await quorate.txn(
      { compares: [compare.exists(first.path)], then: [op.get(first.path), op.delete(first.path)] },
      { timeoutMs: leftMs },
    );
    const [taken] = results;
    if (succeeded && taken?.kind === "get") return { type: "ok", value: taken.entry?.text() ?? null };
  }
}

/**
 * First-in-first-out queues under `/jepsen/queue`: elements are sequential keys, and a transaction takes the
 * first one.
 */
export const queueWorkload: Workload = {
  name: "queue",
  functions: ["enqueue", "dequeue"],
  situations: () => [
    situation(
      "elements taken",
      "each once and in order",
      ({ f }, { value }) => f === "dequeue" && value !== null,
    ),
  ],
  client: clientOf([], async (quorate, invoke, { timeoutMs }) => {
    const path = PREFIX + invoke.key;
    switch (invoke.f) {
      case "enqueue":
        await quorate.put(path, String(invoke.value), { sequential: true, timeoutMs });
        return { type: "ok", value: invoke.value };
      case "dequeue":
        return dequeue(quorate, path, timeoutMs);
      default:
        throw noSuchFunction("queue", invoke);
    }
  }),
  generator: (worker, keys, random) => {
    let enqueued = 0;
    return {
      next: () => {
        const key = random.pick(keys);
        return random.chance(ENQUEUE_SHARE)
          ? { f: "enqueue", key, value: `${worker}.${++enqueued}` }
          : { f: "dequeue", key, value: null };
      },
      completed: () => undefined,
    };
  },
  finalGenerator: () => [],
  model: { name: "queue" },
};
