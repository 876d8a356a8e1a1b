import { expect, it } from "vitest";
import { FleetPacing } from "./fleet-pacing.ts";
import { waitsFor } from "./waits.ts";

function suspicionMs(sessions: number, place: number): number {
  const pacing = new FleetPacing();
  pacing.joined({ nodeSessions: sessions, clusterSessions: sessions }, 10_000, place);
  return pacing.staggerMs;
}

it("delays a session by at most 2 ms for each session of its node, whatever its TTL", () => {
  expect([0, 0.5, 1].map((place) => suspicionMs(5_000, place))).toEqual([0, 5_000, 10_000]);
  const pacing = new FleetPacing();
  pacing.joined({ nodeSessions: 300, clusterSessions: 900 }, 3_600_000, 1);
  expect([pacing.reconnectMs(3_600_000), pacing.watchReconnectMs]).toEqual([600, 600]);
  // An older server does not report its session count.
  expect(suspicionMs(0, 0.999)).toBe(0);
});

it.each([3_000, 10_000])("lets every session fail over from a frozen node within a TTL of %i ms", (ttlMs) => {
  const fleet = { nodeSessions: 100_000, clusterSessions: 300_000, ttlMs };
  const [first, last] = [new FleetPacing(), new FleetPacing()];
  first.joined(fleet, ttlMs, 0);
  last.joined(fleet, ttlMs, 1);
  expect(
    last.reconnectMs(ttlMs) + waitsFor({ factor: 1, hasMetSlowNode: false, fleet: last }).headStartMs,
  ).toBeLessThan((2 / 3) * fleet.ttlMs);
  expect(last.reconnectMs(0)).toBeLessThan(first.reconnectMs(ttlMs));
});
