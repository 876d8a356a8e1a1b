import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { LeaseClock } from "./lease-clock.ts";

describe("a lease clock", () => {
  let nowMs = 0;
  const lapses = vi.fn();
  const clock = (): LeaseClock => new LeaseClock(0, 100, lapses, () => nowMs);

  beforeEach(() => {
    vi.useFakeTimers();
    nowMs = 0;
    lapses.mockClear();
  });
  afterEach(() => vi.useRealTimers());

  const pass = (ms: number): void => {
    nowMs += ms;
    vi.advanceTimersByTime(ms);
  };

  it("a lease lapses one TTL after the last acknowledged keepalive was sent", () => {
    const lease = clock();
    pass(90);
    lease.renew(50, 100);
    pass(59);
    expect(lease.lapsed).toBe(false);
    pass(1);
    expect(lease.lapsed).toBe(true);
    expect(lapses).toHaveBeenCalledTimes(1);
    lease.stop();
  });

  it("shares the lease's deadline with other threads that renew it", () => {
    const shared = { validUntilMs: 0, extend: vi.fn() };
    const lease = new LeaseClock(0, 100, lapses, () => nowMs, shared);
    lease.renew(20, 100);
    expect(shared.extend.mock.calls).toEqual([[100], [120]]);
    shared.validUntilMs = 200;
    pass(199);
    expect(lease.lapsed).toBe(false);
    pass(1);
    expect(lapses).toHaveBeenCalledTimes(1);
    // A late renewal by another thread does not hide the lapse before it.
    shared.validUntilMs = 300;
    expect(lease.lapsed).toBe(true);
    lease.stop();
  });

  it("detects a lease lapse on access, before the timer fires", () => {
    const lease = clock();
    nowMs = 100;
    expect(lease.lapsed).toBe(true);
    expect(lapses).toHaveBeenCalledTimes(1);
    lease.stop();
    expect(lapses).toHaveBeenCalledTimes(1);
  });

  it("reports a lapse even if a late response renews the lease", () => {
    const lease = clock();
    nowMs = 120;
    lease.renew(90, 100);
    expect(lapses).toHaveBeenCalledTimes(1);
    expect(lease.lapsed).toBe(false);
    lease.stop();
    expect(lapses).toHaveBeenCalledTimes(2);
  });

  it("a response to an older keepalive does not move the deadline back", () => {
    const lease = clock();
    lease.renew(50, 100);
    lease.renew(20, 100);
    pass(149);
    expect(lease.lapsed).toBe(false);
    lease.stop();
  });

  it("counts system suspend time against the lease, although the monotonic clock does not", () => {
    let sleptMs = 0;
    const poll = (): number => {
      const ms = sleptMs;
      sleptMs = 0;
      return ms;
    };
    const shared = { validUntilMs: 0, extend: vi.fn() };
    const lease = new LeaseClock(0, 10_000, lapses, () => nowMs, shared, { poll });
    pass(1_000);
    sleptMs = 5_000;
    expect(lease.lapsed).toBe(false);
    pass(3_000);
    sleptMs = 2_000;
    shared.validUntilMs = 20_000;
    // The lapse is reported within a second, without being polled.
    pass(1_000);
    expect(lapses).toHaveBeenCalledTimes(1);
    // A keepalive sent before the suspend does not count.
    lease.renew(3_900, 10_000);
    expect(lease.lapsed).toBe(true);
    lease.renew(5_000, 10_000);
    expect(lease.lapsed).toBe(false);
    lease.stop();
  });
});
