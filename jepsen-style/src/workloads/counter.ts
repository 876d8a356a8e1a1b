import { OutcomeUnknown, type Quorate } from "@quorate/sdk";
import type { Completion, Workload } from "./workload.js";
import { clientOf, noSuchFunction } from "./workload-client.js";

/** The key prefix for this workload. */
const PREFIX = "/jepsen/counter/";

/** The fraction of operations that are reads. */
const READ_SHARE = 0.4;

/**
 * Increments the key's version with a put. If the put's outcome is unknown, queries the cluster for the
 * outcome.
 */
async function add(quorate: Quorate, path: string, timeoutMs: number): Promise<Completion> {
  try {
    await quorate.put(path, "", { timeoutMs });
  } catch (error) {
    if (!(error instanceof OutcomeUnknown) || error.mutation === undefined) throw error;
    const { kind } = await quorate
      .outcome(error.mutation, { timeoutMs })
      .catch(() => ({ kind: "forgotten" }));
    if (kind === "forgotten") throw error;
    if (kind === "not-applied") return { type: "fail", error: "the cluster says that it was not applied" };
  }
  return { type: "ok", value: 1 };
}

/**
 * Tests exactly-once writes with counters under `/jepsen/counter`. A key's version counts its puts, which
 * reveals any put applied twice, for example after a retry. The results of outcome queries are checked too.
 */
export const counterWorkload: Workload = {
  name: "counter",
  functions: ["add", "read"],
  client: clientOf(["read"], async (quorate, invoke, { timeoutMs }) => {
    const path = PREFIX + invoke.key;
    switch (invoke.f) {
      case "add":
        return add(quorate, path, timeoutMs);
      case "read": {
        const entry = await quorate.get(path, { timeoutMs });
        return { type: "ok", value: entry?.version ?? 0 };
      }
      default:
        throw noSuchFunction("counter", invoke);
    }
  }),
  generator: (_, keys, random) => ({
    next: () => {
      const key = random.pick(keys);
      return random.chance(READ_SHARE) ? { f: "read", key, value: null } : { f: "add", key, value: 1 };
    },
    completed: () => undefined,
  }),
  finalGenerator: (keys) => keys.map((key) => ({ f: "read", key, value: null })),
  model: { name: "counter" },
};
