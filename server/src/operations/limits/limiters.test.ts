import { getHeapStatistics } from "node:v8";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { bounds } from "../../bounds.ts";
import { authKey, authOnKey, authValue } from "../../state-machine/index.ts";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { operationBounds } from "../bounds.ts";
import { addressOf, type Limiter, type LimiterBounds, Limiters } from "./limiters.ts";

let state: TestMachine;

beforeEach(() => {
  vi.useFakeTimers();
  state = new TestMachine();
  const setUser = (name: string, requestsPerSecondMax?: number): void => {
    const limits = requestsPerSecondMax === undefined ? {} : { requestsPerSecondMax };
    state.run(put(authKey("user", name), authValue<"user">({ id: name, roles: [], ...limits })));
  };
  setUser("anna");
  setUser("slow", 2);
  state.run(put(authOnKey, "1"));
});
afterEach(() => void vi.useRealTimers());

function limiters(limits: Partial<LimiterBounds> = {}): Limiters {
  return new Limiters({ userRequestsPerSecondMax: 0, userRequestsInFlightMax: 0, ...limits }, state);
}

/** Offers `count` requests, and returns how many are admitted. */
function taken(limiter: Limiter, count: number): number {
  return Array.from({ length: count }, () => limiter.begin()).filter((refusal) => refusal === undefined)
    .length;
}

describe("the limiter of a user", () => {
  it("has memory for a large read beside 150 hung readers on a node of 512 MiB", () => {
    const heapShare = (48 * 2 ** 20) / getHeapStatistics().heap_size_limit;
    vi.spyOn(bounds, "unreadHeapShare", "get").mockReturnValue(heapShare);
    const anna = limiters().of("anna", "");
    const hang = () => Array.from({ length: 150 }, (_, at) => anna.takeMemory(`hung:${at}`, 1e6));
    for (const memory of hang()) memory.release();
    hang();
    expect(anna.hasMemory("healthy:1", 1e6)).toBe(false);
    vi.advanceTimersByTime(operationBounds.unreadSettledMs);
    expect(anna.hasMemory("healthy:1", 1e6)).toBe(true);
  });

  it("limits each user's requests per second independently", () => {
    const all = limiters({ userRequestsPerSecondMax: 100 });
    expect(taken(all.of("anna", ""), 150)).toBe(100);
    expect(all.of("anna", "").begin()).toEqual({
      kind: "failure",
      code: "OVERLOADED",
      retryAfterMs: 10,
      message: "anna has reached the limit of 100 requests per second at this node: try again in 10 ms",
    });
    expect(taken(all.of("bert", ""), 150)).toBe(100);
    vi.advanceTimersByTime(10);
    expect(taken(all.of("anna", ""), 5)).toBe(1);
    vi.advanceTimersByTime(60_000);
    expect(taken(all.of("anna", ""), 150)).toBe(100);
    expect(all.rejected.get("rate")).toBe(50 + 1 + 50 + 4 + 50);
  });

  it("a user's own rate limit overrides the general one", () => {
    expect(taken(limiters().of("anna", ""), 1_000)).toBe(1_000);
    const own = limiters().of("slow", "");
    expect(taken(own, 10)).toBe(2);
  });

  it("limits a user's requests in flight", () => {
    const all = limiters({ userRequestsInFlightMax: 3 });
    const limiter = all.of("anna", "");
    expect(taken(limiter, 5)).toBe(3);
    expect(limiter.begin()).toMatchObject({
      code: "OVERLOADED",
      message: expect.stringContaining("3 requests in flight"),
    });
    limiter.end(2);
    expect(taken(limiter, 5)).toBe(2);
    expect(all.rejected.get("in flight")).toBe(2 + 1 + 3);
  });
});

it("with authentication off, each address has its own limiter", () => {
  const all = limiters({ userRequestsInFlightMax: 1 });
  expect(all.of("", "10.0.0.1:5000")).toBe(all.of("", "10.0.0.1:5001"));
  expect(all.of("", "10.0.0.2:5000")).not.toBe(all.of("", "10.0.0.1:5000"));
  // An IPv6 client typically controls a whole network of addresses.
  expect(all.of("", "2001:db8::1:5000")).toBe(all.of("", "2001:db8:0:0:2::3:5000"));
  expect(all.of("", "2001:db8:0:1::1:5000")).not.toBe(all.of("", "2001:db8::1:5000"));
  expect([addressOf("10.0.0.1:1"), addressOf("::1:5000"), addressOf("unknown")]).toEqual([
    "10.0.0.1",
    "::1",
    "",
  ]);
});

it("evicts the limiters of idle addresses, but not those with requests in flight", () => {
  const all = limiters({ userRequestsInFlightMax: 1 });
  const busy = all.of("", "busy:1");
  busy.begin();
  const first = all.of("", "0:1");
  for (let i = 0; i < 9_998; i += 1) all.of("", `${i}:1`);
  expect(all.of("", "0:1")).toBe(first);
  vi.advanceTimersByTime(2_000);
  for (let i = 0; i < 5; i += 1) all.of("", `later-${i}:1`);
  expect(all.of("", "0:1")).not.toBe(first);
  expect(all.of("", "busy:1")).toBe(busy);
});
