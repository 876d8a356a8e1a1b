import { expect, it } from "vitest";
import { mostUrgent, waitsFor } from "./waits.ts";

const alone = { staggerMs: 0, reconnectWindowMs: 0 };
const fleet = { staggerMs: 1_000, reconnectWindowMs: 2_500 };
const call = { timeoutMs: 5_000 };

it.each([
  // The expected waits: failover, head start, head start of an unaccepted dial, redial, repetition.
  ["a client without timeouts", { factor: 1, waiter: call }, [1_000, 200, 200, 1_000, 1_000]],
  ["a patient watch", {}, [8_000, 1_600, 200, 8_000, 8_000]],
  ["a call after an outage", { waiter: call }, [2_500, 1_000, 200, 1_000, 8_000]],
  ["a call to slow nodes", { waiter: call, hasMetSlowNode: true }, [8_000, 1_000, 200, 1_000, 8_000]],
  ["a call with a short timeout", { waiter: { timeoutMs: 100 } }, [1_000, 200, 200, 1_000, 8_000]],
  ["a live session", { waiter: { ttlLeftMs: 6_000 } }, [3_000, 1_600, 200, 2_000, 8_000]],
  [
    "one at slow nodes",
    { waiter: { ttlLeftMs: 6_000 }, hasMetSlowNode: true },
    [8_000, 1_600, 200, 2_000, 8_000],
  ],
  ["one that is about to expire", { waiter: { ttlLeftMs: 500 } }, [1_000, 200, 200, 1_000, 8_000]],
  ["one that has lapsed", { factor: 32, waiter: { ttlLeftMs: -1 } }, [32_000, 6_400, 200, 32_000, 32_000]],
  ["one with an operation", { waiter: { ...call, ttlLeftMs: 9_000 } }, [2_500, 1_000, 200, 1_000, 8_000]],
  ["a watch of a fleet", { factor: 1, fleet }, [1_000, 2_700, 2_700, 3_500, 3_500]],
  [
    "a session of a fleet",
    { factor: 1, fleet, waiter: { ttlLeftMs: 6_000 } },
    [1_000, 2_000, 2_000, 2_000, 3_500],
  ],
])("gives the waits of %s", (_, situation, expected) => {
  const waits = waitsFor({ factor: 8, hasMetSlowNode: false, fleet: alone, ...situation });
  const names = ["failoverMs", "headStartMs", "unacceptedHeadStartMs", "redialMs", "repeatMs"];
  expect(names.map((name) => waits[name])).toEqual(expected);
});

it("staggers the sessions of a node, however short their timeouts are", () => {
  expect(waitsFor({ factor: 1, hasMetSlowNode: false, fleet, waiter: { timeoutMs: 100 } }).responseMs).toBe(
    1_500,
  );
});

it("does not let a lapsed lease hide the deadline of a live one", () => {
  const waiters = [{ timeoutMs: 1_000, ttlLeftMs: -5 }, { timeoutMs: 10_000, ttlLeftMs: 4_000 }, {}];
  expect(mostUrgent(waiters)).toEqual({ timeoutMs: 1_000, ttlLeftMs: 4_000 });
});
