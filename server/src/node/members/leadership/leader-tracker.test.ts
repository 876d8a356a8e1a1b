import { pino } from "pino";
import { expect, it, vi } from "vitest";
import { Network } from "../../../raft/network.test-support.ts";
import { LeaderTracker } from "./leader-tracker.ts";

it("logs the start and end of a follower's disk stall, and neither as a change of leader", () => {
  const network = new Network(3);
  network.elect(1);
  const { raft } = network.node(2);
  const lines: string[] = [];
  const tracker = new LeaderTracker({
    files: { isLost: false },
    self: 2,
    raft,
    memberList: { nameOf: (id) => `n${id}`, clientEndpointOf: () => "", clientEndpoints: () => [] },
    logger: pino({ level: "info" }, { write: (line) => lines.push(line) }),
  });
  tracker.checkChanges(() => undefined);
  raft.reportDisk("stalled");
  const changed = vi.fn();
  tracker.checkChanges(changed);
  expect(changed).toHaveBeenCalledTimes(1);
  raft.reportDisk("working");
  tracker.checkChanges(changed);
  expect(changed).toHaveBeenCalledTimes(2);
  expect(lines).toEqual([
    expect.stringContaining("leadership changed"),
    expect.stringContaining("disk has stalled"),
    expect.stringContaining("follows the leader again"),
  ]);
});

it("a first leader that has not confirmed the contact starts the time without a leader, but is no contact", () => {
  const raft = { term: 1, leader: 1, hasLeaderContact: false, electionCause: "start" };
  const tracker = new LeaderTracker({
    files: { isLost: false },
    self: 2,
    raft,
    memberList: { nameOf: (id) => `n${id}`, clientEndpointOf: () => "", clientEndpoints: () => [] },
    logger: pino({ level: "silent" }),
  });
  tracker.checkChanges(() => undefined);
  const laterMs = performance.now() + 1_000;
  expect(tracker.leaderlessMs(laterMs)).toBeGreaterThanOrEqual(999);
  expect(tracker.sinceContactMs(laterMs)).toBe(0);
  raft.hasLeaderContact = true;
  expect(tracker.leaderlessMs(5_000)).toBe(0);
  raft.hasLeaderContact = false;
  expect([tracker.leaderlessMs(7_000), tracker.sinceContactMs(7_000)]).toEqual([2_000, 2_000]);
});
