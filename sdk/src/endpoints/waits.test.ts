import { expect, it } from "vitest";
import { waitsFor } from "./waits.js";

const alone = { staggerMs: 0, reconnectWindowMs: 0 };
const fleet = { staggerMs: 1_000, reconnectWindowMs: 2_500 };
const call = (timeoutMs, waitMaxMs = Number.POSITIVE_INFINITY) => ({ kind: "call", timeoutMs, waitMaxMs });
const session = (ttlLeftMs, isBalanced = false) => ({
  kind: "session",
  ttlMs: 12_000,
  ttlLeftMs,
  isBalanced,
});

it.each([
  // situation, factor, fleet, waiter: response, silence, head start, unaccepted, redial, repeat
  ["a client without timeouts", 1, alone, undefined, [500, 500, 200, 200, 1_000, 1_000]],
  ["a patient watch", 8, alone, undefined, [4_000, 4_000, 1_600, 200, 8_000, 8_000]],
  ["a watch of a fleet", 1, fleet, undefined, [1_500, 500, 2_700, 2_700, 3_500, 3_500]],
  ["a patient call", 8, alone, call(5_000), [4_000, 4_000, 1_000, 200, 1_000, 8_000]],
  ["a call with a short timeout", 8, alone, call(100), [4_000, 4_000, 200, 200, 1_000, 8_000]],
  ["a renewal", 8, alone, call(Number.POSITIVE_INFINITY, 150), [4_000, 4_000, 150, 150, 1_000, 8_000]],
  ["a live session", 32, alone, session(4_000), [16_000, 16_000, 2_000, 200, 2_000, 32_000]],
  ["one behind a balancer", 32, alone, session(4_000, true), [16_000, 16_000, 1_000, 200, 1_000, 32_000]],
  ["one of a fleet", 1, fleet, session(3_000), [1_500, 500, 2_000, 1_200, 2_000, 3_500]],
  ["a lapsed session", 32, alone, session(0), [16_000, 16_000, 6_400, 200, 32_000, 32_000]],
])("gives the waits of %s", (_, factor, fleet, waiter, expected) => {
  const waits = waitsFor({ factor, fleet, waiter });
  const names = ["responseMs", "silenceMs", "headStartMs", "unacceptedHeadStartMs", "redialMs", "repeatMs"];
  expect(names.map((name) => waits[name])).toEqual(expected);
});
