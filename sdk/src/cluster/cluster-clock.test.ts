import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { bounds } from "../bounds.ts";
import { ClusterClock } from "./cluster-clock.ts";

const HOUR_MS = 3_600_000;
/** The nodes' time (undefined while none responds), and the number of requests for it. */
let clusterMs: number | undefined;
let asked = 0;
let clock: ClusterClock;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  clusterMs = Date.now() - HOUR_MS;
  asked = 0;
  clock = new ClusterClock(async () => {
    asked += 1;
    if (clusterMs === undefined) throw new Error("no node answers");
    return clusterMs;
  });
});
afterEach(() => {
  vi.useRealTimers();
});

it("returns the cluster's time and refreshes it periodically", async () => {
  const beganMs = Date.now() - HOUR_MS;
  expect(await Promise.all([clock.now(), clock.now()])).toEqual([beganMs, beganMs]);
  vi.advanceTimersByTime(bounds.clockRefreshMs - 1);
  expect(await clock.now()).toBe(beganMs + bounds.clockRefreshMs - 1);
  expect(asked).toBe(1);
  vi.advanceTimersByTime(1);
  expect(await clock.now()).toBe(beganMs);
  expect(asked).toBe(2);
});

it("cluster time is unaffected by a local clock change, which triggers a refresh", async () => {
  const beganMs = await clock.now();
  vi.setSystemTime(Date.now() + HOUR_MS);
  expect(clock.nowMs).toBe(beganMs);
  clusterMs = undefined;
  expect(await clock.now()).toBe(beganMs);
  expect(asked).toBe(2);
});

it("falls back to local time when no node reports its time", async () => {
  clusterMs = undefined;
  expect(await clock.now()).toBe(Date.now());
});
