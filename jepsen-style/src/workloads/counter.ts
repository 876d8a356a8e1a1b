import { OutcomeUnknown, type Quorate } from "#sdk";
import { isInterruption, STORE_ODDS } from "../apis/interruptions.ts";
import { putTwice } from "../apis/repeated-put.ts";
import { noted } from "./situation.ts";
import type { Completion, NativeContext, Workload } from "./workload.ts";
import { clientOf, noSuchFunction } from "./workload-client.ts";

/** The key prefix for this workload. */
const PREFIX = "/jepsen/counter/";

/** The fraction of operations that are reads. */
const READ_SHARE = 0.4;
/** The fraction of puts that are sent twice. */
const REPEATED_SHARE = 0.1;

const REPEATED = "sent twice";
const QUERIED = "outcome queried";
const NOT_APPLIED = "the cluster says that it was not applied";

/**
 * Increments the key's version with a put. If the put's outcome is unknown, queries the cluster for the
 * outcome.
 */
async function add(quorate: Quorate, path: string, context: NativeContext): Promise<Completion> {
  const { timeoutMs, random, interruptions, grpc } = context;
  const limits = { timeoutMs };
  if (random.chance(REPEATED_SHARE))
    return { type: "ok", value: 1, ...((await putTwice(grpc(), path, limits)) && { note: REPEATED }) };
  try {
    await interruptions.once(STORE_ODDS, limits, (own) => quorate.put(path, "", own));
  } catch (error) {
    if (!(error instanceof OutcomeUnknown) || error.mutation === undefined) throw error;
    const { kind } = await quorate
      .outcome(error.mutation, { timeoutMs })
      .catch(() => ({ kind: "forgotten" }));
    if (kind === "forgotten") throw error;
    if (kind === "not-applied") return { type: "fail", error: NOT_APPLIED, expected: isInterruption(error) };
    return { type: "ok", value: 1, note: QUERIED };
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
  situations: () => [
    noted(REPEATED, "writes sent twice", "all applied once"),
    {
      name: "queries of an unknown outcome",
      promise: "all correct",
      observe: () => (completion) =>
        completion.type === "ok" ? completion.note === QUERIED : completion.error === NOT_APPLIED,
    },
  ],
  client: clientOf(["read"], async (quorate, invoke, context) => {
    const path = PREFIX + invoke.key;
    switch (invoke.f) {
      case "add":
        return add(quorate, path, context);
      case "read": {
        const entry = await quorate.get(path, { timeoutMs: context.timeoutMs });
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
