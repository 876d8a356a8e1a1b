import { beforeEach, expect, it } from "vitest";
import { SleepMeter } from "./sleep-meter.ts";

let monotonicMs: number;
let wallMs: number;
let uptimeMs: number | undefined;
let meter: SleepMeter;

beforeEach(() => {
  [monotonicMs, wallMs, uptimeMs] = [5, 1_700_000_000_000, 90_000];
  meter = new SleepMeter({
    monotonicMs: () => monotonicMs,
    wallMs: () => wallMs,
    uptimeMs: () => uptimeMs,
  });
});

const pass = (ms: number): void => {
  monotonicMs += ms;
  sleep(ms);
};
const sleep = (ms: number): void => {
  wallMs += ms;
  if (uptimeMs !== undefined) uptimeMs += ms;
};

it("reports the length of a system suspend once", () => {
  pass(7_000);
  expect(meter.poll()).toBe(0);
  sleep(20_000);
  pass(100);
  expect([meter.poll(), meter.poll()]).toEqual([20_000, 0]);
  sleep(3_000);
  sleep(4_000);
  expect(meter.poll()).toBe(7_000);
});

it("does not mistake a wall clock change for a suspend", () => {
  for (const setMs of [3_600_000, -3_600_000]) {
    pass(1_000);
    wallMs += setMs;
    expect(meter.poll()).toBe(0);
  }
  sleep(20_000);
  wallMs -= 3_600_000;
  expect(meter.poll()).toBe(20_000);
});

it("reports no suspend if the system uptime is unavailable", () => {
  uptimeMs = undefined;
  wallMs += 20_000;
  expect(meter.poll()).toBe(0);
  uptimeMs = 120_000;
  expect(meter.poll()).toBe(0);
  sleep(20_000);
  expect(meter.poll()).toBe(0);
  sleep(20_000);
  expect(meter.poll()).toBe(20_000);
});
