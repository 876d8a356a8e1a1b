import { compare, op, type Quorate } from "#sdk";
import { callsOf } from "./situation.ts";
import type { Workload } from "./workload.ts";
import { clientOf } from "./workload-client.ts";

const PREFIX = "/jepsen/order";
const SMALL_BURST = 20;
/** More writes than a node proposes at once, so that they queue. */
const LARGE_BURST = 3_000;
const LARGE_SHARE = 0.02;
/** The fraction of writes that are given a very short timeout. */
const ABANDONED_SHARE = 0.05;

let calls = 0;

/**
 * Writes this call's sequence number to the session's key. If that key already has a higher number, puts
 * `counter` instead, whose version counts the reordered writes.
 */
function numberedWrite(quorate: Quorate, counter: string, timeoutMs: number): Promise<unknown> {
  const path = `${PREFIX}/sessions/${quorate.sessionId}`;
  const number = String(++calls).padStart(12, "0");
  const isOvertaken = compare.value(path).greaterThan(number);
  // Attach the key to this session's lease, so that the put fails if the session has ended and the call runs
  // on the client's next one.
  const isSameSession = { lease: quorate.sessionId };
  return quorate.txn(
    {
      compares: [isOvertaken],
      then: [op.put(counter, `${path} ${number}`)],
      otherwise: [op.put(path, number, isSameSession)],
    },
    { timeoutMs },
  );
}

/**
 * Each operation sends a burst of writes without awaiting them, and then reads how many writes have taken
 * effect out of order. The servers count those, so a write that had timed out is included. The counter must
 * stay at 0.
 */
export const orderWorkload: Workload = {
  name: "order",
  functions: ["read"],
  situations: () => [callsOf("read", "bursts of writes", "all in order")],
  weight: SMALL_BURST,
  client: clientOf(["read"], async (quorate, { key }, { timeoutMs, random }, onWait) => {
    const counter = `${PREFIX}/overtaken/${key}`;
    const writes = Array.from({ length: random.chance(LARGE_SHARE) ? LARGE_BURST : SMALL_BURST }, () =>
      numberedWrite(quorate, counter, random.chance(ABANDONED_SHARE) ? 1 : timeoutMs),
    );
    // The rest of a burst waits behind the client's own writes.
    await Promise.any(writes).then(onWait, () => undefined);
    const applied = (await Promise.allSettled(writes)).filter(({ status }) => status === "fulfilled").length;
    if (applied === 0) return { type: "fail", error: "no write of the burst succeeded" };
    const entry = await quorate.get(counter, { timeoutMs });
    return {
      type: "ok",
      value: entry?.version ?? 0,
      note: `${applied} of ${writes.length} writes succeeded`,
    };
  }),
  generator: (_, keys, random) => ({
    next: () => ({ f: "read", key: random.pick(keys), value: null }),
    completed: () => undefined,
  }),
  finalGenerator: (keys) => keys.map((key) => ({ f: "read", key, value: null })),
  model: { name: "counter" },
};
