import { expect, it } from "vitest";
import { bounds } from "../bounds.js";
import { FleetPacing } from "./fleet-pacing.js";

function suspicionMs(sessions: number, place: number): number {
  const pacing = new FleetPacing();
  pacing.joined({ nodeSessions: sessions, clusterSessions: sessions }, 10_000, place);
  return pacing.suspicionMs;
}

it("limits how many sessions per second probe for a replacement of an unresponsive node, without delaying a lone session", () => {
  const sessions = 5 * bounds.suspectingPerSecond;
  const waits = Array.from({ length: sessions }, (_, i) => suspicionMs(sessions, i / sessions));
  for (const second of [0, 1, 2, 3]) {
    const suspecting = waits.filter((ms) => ms >= second * 1_000 && ms < (second + 1) * 1_000);
    expect(suspecting).toHaveLength(bounds.suspectingPerSecond);
  }
  expect(suspicionMs(1, 0.999)).toBeLessThan(100);
  // An older server does not report its session count.
  expect(suspicionMs(0, 0.999)).toBe(0);
});

it.each([3_000, 10_000])("lets every session fail over from a frozen node within a TTL of %i ms", (ttlMs) => {
  const fleet = { nodeSessions: 100_000, clusterSessions: 300_000, ttlMs };
  const [first, last] = [new FleetPacing(), new FleetPacing()];
  first.joined(fleet, ttlMs, 0);
  last.joined(fleet, ttlMs, 1);
  expect(last.reconnectMs(ttlMs) + last.dialTimeoutMs()).toBeLessThan((2 / 3) * fleet.ttlMs);
  expect(last.reconnectMs(0)).toBeLessThan(first.reconnectMs(ttlMs));
  expect(first.watchReconnectMs).toBeGreaterThanOrEqual(last.reconnectMs(ttlMs));
});
