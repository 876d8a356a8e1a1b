import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Unavailable } from "../errors/quorate-error.ts";
import { Departures } from "./departures.ts";

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
});
afterEach(() => {
  vi.useRealTimers();
});

let isCutOff = true;
const late = (): Unavailable => new Unavailable("no answer");

/** Measures how long a release started now waits, up to 10 s. */
async function waitedMs(departures: Departures, departure: Promise<void>): Promise<number> {
  const beganMs = performance.now();
  let endedMs: number | undefined;
  const end = (): void => {
    endedMs = performance.now();
  };
  departures.wait(departure, late).then(end, end);
  for (let n = 0; n < 100 && endedMs === undefined; n += 1) {
    vi.advanceTimersByTime(100);
    await new Promise((resolve) => setImmediate(resolve));
  }
  return Math.round(((endedMs ?? Number.NaN) - beganMs) / 100) * 100;
}

it("consecutive releases share one timeout while the cluster is unreachable", async () => {
  isCutOff = true;
  const departures = new Departures(5_000, () => isCutOff);
  let arrive = (): void => undefined;
  const first = new Promise<void>((resolve) => {
    arrive = resolve;
  });
  const never = new Promise<void>(() => undefined);
  expect(await waitedMs(departures, first)).toBe(5_000);
  expect(await waitedMs(departures, never)).toBe(100);
  expect(await waitedMs(departures, never)).toBe(100);
  // Each release gets its own timeout again once the cluster responds, or is not known to be unreachable.
  arrive();
  await first;
  expect(await waitedMs(departures, never)).toBe(5_000);
  isCutOff = false;
  expect(await waitedMs(departures, never)).toBe(5_000);
});
