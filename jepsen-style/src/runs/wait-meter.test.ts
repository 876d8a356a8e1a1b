import { expect, it } from "vitest";
import type { Completion } from "../workloads/workload.ts";
import { describeWaits, WaitMeter } from "./wait-meter.ts";

/** Returns the longest wait of operations that take a second each. */
function longestMs(...completions: (Completion | undefined)[]): number {
  const meter = new WaitMeter();
  for (const [at, completion] of completions.entries()) {
    meter.began(at * 1_000);
    meter.ended(completion, (at + 1) * 1_000);
  }
  return meter.longestMs;
}

const ok = { type: "ok", value: 1 } as const;

it("a wait lasts through timeouts and failed connections", () => {
  const timeouts = [
    { type: "info", error: "OUTCOME_UNKNOWN" },
    { type: "fail", error: "NO_QUORUM: no leader" },
  ] as const;
  expect(longestMs(ok, ...timeouts, undefined, ok, ok)).toBe(4_000);
});

it("a rejection by the cluster ends a wait", () => {
  expect(longestMs({ type: "fail", error: "another client changed a list" }, ok)).toBe(1_000);
});

it("time in the queue of a lock does not count, but the wait to get there does", () => {
  const queued = { type: "fail", error: "DEADLINE_EXCEEDED", expected: true, ownWaitMs: 990 } as const;
  expect(longestMs(queued, queued, { ...ok, ownWaitMs: 980 })).toBe(20);
  expect(longestMs({ type: "fail", error: "DEADLINE_EXCEEDED" }, undefined, queued, ok)).toBe(2_010);
});

it("a wait continues after an interruption, without the client's own pause", () => {
  const interrupted = { type: "info", error: "OUTCOME_UNKNOWN", expected: true } as const;
  const meter = new WaitMeter();
  meter.began(0);
  meter.ended(interrupted, 10);
  meter.began(4_000);
  meter.ended(ok, 4_020);
  expect(meter.longestMs).toBe(30);
  expect(longestMs(undefined, interrupted, ok)).toBe(3_000);
});

it("lists pinned clients separately", () => {
  const waits = [5_000, 1_100, 900].map((longestWaitMs, client) => {
    return { client, workload: "register", api: "native", pinned: client === 0, longestWaitMs } as const;
  });
  expect(describeWaits(waits)).toBe("1100, 900 ms with all nodes; 5000 ms with one node");
});
