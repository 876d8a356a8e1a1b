import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { SharedLease } from "./shared-lease.ts";

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["performance", "hrtime"] });
  vi.advanceTimersByTime(100);
});

afterEach(() => {
  vi.useRealTimers();
});

it("instances that share memory see the same lease, with the latest deadline", () => {
  const own = new SharedLease();
  const other = new SharedLease({ memory: own.memory, clockMs: performance.now() });
  expect(own.validUntilMs).toBeLessThan(performance.now());
  own.extend(5_000_000);
  other.extend(4_000_000);
  expect(other.validUntilMs).toBeCloseTo(5_000_000, 0);
  other.extend(6_000_000);
  expect(own.validUntilMs).toBeCloseTo(6_000_000, 0);
  const beforeMs = performance.now();
  own.markResponsive();
  expect(other.responsiveAtMs).toBeGreaterThan(beforeMs - 1);
  expect(other.responsiveAtMs).toBeLessThan(performance.now() + 1);
});

it("converts expiry times between the clocks of two threads without ever extending the lease", () => {
  const own = new SharedLease();
  // The application's clock shows 10,100 now, this thread's 100. The first reading took 300 ms to arrive.
  const other = new SharedLease({ memory: own.memory, clockMs: 9_800 });
  other.extend(performance.now() + 1_000);
  expect(own.validUntilMs).toBe(10_800);
  other.synchronize(10_099);
  other.synchronize(10_050);
  other.extend(performance.now() + 1_000);
  expect(own.validUntilMs).toBe(11_099);
  expect(other.validUntilMs).toBe(1_100);
});
