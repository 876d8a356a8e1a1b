import { expect, it, vi } from "vitest";
import { EndpointPool } from "./endpoint-pool.js";

function inFleet(clusterSessions: number, place: number) {
  vi.spyOn(performance, "now").mockReturnValue(0);
  const pool = new EndpointPool(["a:1", "b:1"], () => 0);
  pool.pacing.joined({ nodeSessions: 1, clusterSessions }, 10_000, place);
  return { pool, surveys: (nowMs: number) => pool.proximity.claimSurvey("a:1", nowMs, pool.pacing.surveyMs) };
}

it("starts no survey while a fleet recovers from a fault", () => {
  const { pool, surveys } = inFleet(300, 0);
  pool.suspect("b:1", 5_000);
  expect([10_000, 60_000].map(surveys)).toEqual([false, true]);
});

it("spreads the first surveys of a fleet", () => {
  expect([5_000, 60_000, 61_000].map(inFleet(1_000, 0.5).surveys)).toEqual([false, true, false]);
});

it("lets an idle client repeat an inconclusive survey once a node has failed", () => {
  vi.spyOn(Math, "random").mockReturnValue(0);
  const { pool } = inFleet(1, 0);
  pool.proximity.inconclusive();
  expect(pool.proximity.claimSurvey("a:1", 5_000, 0, true)).toBe(false);
  pool.failed("b:1", 5_000);
  expect(pool.proximity.claimSurvey("a:1", 10_000, 0, true)).toBe(true);
});

it.each([
  ["an event", 1_000],
  ["an event", 30_000],
  ["a failure", 1_000],
  ["a failure", 30_000],
])("spreads a fleet's repeated surveys after %s, %i ms after the first ones", (cause, afterMs) => {
  const clients = 90;
  const pools = Array.from({ length: clients }, () => inFleet(0, 0).pool);
  for (const [index, pool] of pools.entries()) {
    vi.spyOn(Math, "random").mockReturnValue((index + 0.5) / clients);
    expect(pool.proximity.claimSurvey("a:1", 30_000, 0)).toBe(true);
    pool.proximity.inconclusive();
    if (cause === "a failure") pool.failed("b:1", 30_000 + afterMs);
    else expect(pool.proximity.claimSurvey("a:1", 30_000 + afterMs, 0)).toBe(false);
  }
  const surveysAt = (nowMs: number) =>
    pools.filter(({ proximity }) => proximity.claimSurvey("a:1", nowMs, 0, true)).length;
  expect([70_000, 80_000, 90_000].map(surveysAt)).toEqual([30, 30, 30]);
});
