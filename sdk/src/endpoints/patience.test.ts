import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Patience } from "./patience.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Lets a wait for a silent node time out, and returns the new factor. */
function timeOut(patience: Patience): number {
  const sinceMs = performance.now();
  vi.advanceTimersByTime(patience.factor * 1_000);
  patience.timedOut(sinceMs);
  return patience.factor;
}

function afterTimeouts(count: number): Patience {
  const patience = new Patience();
  for (let done = 0; done < count; done++) timeOut(patience);
  return patience;
}

function factorAfter(patience: Patience, ms: number): number {
  vi.advanceTimersByTime(ms);
  return patience.factor;
}

it("takes the first timeout for a fault, and doubles with each further one up to a limit", () => {
  const patience = afterTimeouts(0);
  expect(Array.from({ length: 8 }, () => timeOut(patience))).toEqual([1, 2, 4, 8, 16, 32, 32, 32]);
});

it("remembers a slow node until the next incident", () => {
  const patience = afterTimeouts(3);
  expect(patience.hasMetSlowNode).toBe(false);
  patience.respondedLate();
  timeOut(patience);
  expect(patience.hasMetSlowNode).toBe(true);
  patience.served(performance.now());
  vi.advanceTimersByTime(10_000);
  timeOut(patience);
  expect(patience.hasMetSlowNode).toBe(false);
});

it("counts overlapping waits once", () => {
  const patience = afterTimeouts(0);
  const sinceMs = performance.now();
  for (let wait = 0; wait < 5; wait++) {
    vi.advanceTimersByTime(1_000);
    patience.timedOut(sinceMs + wait);
  }
  expect(patience.factor).toBe(1);
});

it("does not reach its longest waits in a few seconds of refused dials", () => {
  const patience = afterTimeouts(0);
  const factorAfterRounds = (ms: number): number => {
    for (let spentMs = 0; spentMs < ms; spentMs += 10) {
      patience.timedOut(performance.now());
      vi.advanceTimersByTime(10);
    }
    return patience.factor;
  };
  expect([90, 5_000].map(factorAfterRounds)).toEqual([1, 8]);
});

it("stays patient for as long as nobody serves the client", () => {
  expect(factorAfter(afterTimeouts(3), 600_000)).toBe(4);
});

it.each([
  [2, 2, 2_000],
  [3, 4, 4_000],
  [6, 8, 8_000],
])("once served after %i timeouts, keeps a factor of %i for %i ms", (timeouts, factor, quietMs) => {
  const patience = afterTimeouts(timeouts);
  patience.served(performance.now());
  expect([quietMs - 1, 1].map((ms) => factorAfter(patience, ms))).toEqual([factor, 1]);
  expect(timeOut(patience)).toBe(1);
});

it("starts the quiet period again after a response that needed the patience", () => {
  const patience = afterTimeouts(3);
  patience.served(performance.now());
  vi.advanceTimersByTime(3_000);
  patience.wasNeeded();
  patience.served(performance.now());
  expect([3_999, 1].map((ms) => factorAfter(patience, ms))).toEqual([4, 1]);
  patience.wasNeeded();
  expect(patience.factor).toBe(1);
});
