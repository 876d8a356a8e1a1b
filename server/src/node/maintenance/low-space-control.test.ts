import { pino } from "pino";
import { expect, it } from "vitest";
import type { FollowerStatus, Raft } from "../../raft/index.ts";
import { nodeBounds } from "../bounds.ts";
import { LowSpaceHandOver, type LowSpaceHandOverParts } from "../members/leadership/low-space-hand-over.ts";
import { LowSpaceControl, type LowSpaceParts } from "./low-space-control.ts";

const LEADER = 1;

/** Creates a leader with `voters` active voters, and records its leadership transfers. */
function leader(voters: number) {
  const down = new Set<number>();
  /** Voters that need a snapshot, and voters that run an older version. */
  const behind = new Set<number>();
  const transfers: number[] = [];
  const ids = Array.from({ length: voters }, (_, i) => i + 1);
  const followers = (): FollowerStatus[] =>
    ids
      .filter((id) => id !== LEADER)
      .map((id) => ({
        id,
        standing: "voter",
        state: behind.has(id) ? "snapshot" : "replicate",
        matchIndex: 10 + id,
        active: !down.has(id),
        caughtUp: !down.has(id) && !behind.has(id),
      }));
  const log = { commitIndex: 9, lastIndex: 10 };
  const raft: LowSpaceParts["raft"] & LowSpaceHandOverParts["raft"] = {
    configuration: { members: ids.map((id) => ({ id, name: `n${id}`, address: "", role: "voter" })) },
    isCaughtUpLeader: true,
    followers,
    status: () => log,
    isSilent: (id) => down.has(id),
    transferLeadership: (to): ReturnType<Raft["transferLeadership"]> => {
      transfers.push(to);
      return { accepted: true };
    },
  };
  const capacity = { isLow: false, hasLostFiles: false };
  const memberList = { priorityOf: () => 50 };
  const logger = pino({ level: "silent" });
  const lowSpace = new LowSpaceControl({ self: LEADER, raft, memberList, capacity, logger });
  const handOver = new LowSpaceHandOver({
    raft,
    memberList,
    capacity,
    logger,
    hasSpace: (id) => lowSpace.hasSpace(id),
  });
  const tell = (low: readonly number[]): void => {
    capacity.isLow = low.includes(LEADER);
    for (const id of ids) if (id !== LEADER && !down.has(id)) lowSpace.record(id, low.includes(id));
  };
  return { lowSpace, handOver, tell, down, behind, transfers, capacity, log };
}

it.each<[voters: number, low: number[], down: number[], stops: boolean]>([
  [3, [], [], false],
  [3, [2], [], false],
  [3, [1, 2], [], true],
  [3, [2, 3], [], true],
  [3, [1, 2, 3], [], true],
  // Commits now depend on the voter that is low on space.
  [3, [2], [3], true],
  [3, [], [3], false],
  [5, [2, 3], [], false],
  [5, [2, 3, 4], [], true],
  [1, [1], [], true],
  [1, [], [], false],
])("with %i voters, %j low on space and %j down, puts are rejected: %s", (voters, low, down, stops) => {
  const t = leader(voters);
  for (const id of down) t.down.add(id);
  t.tell(low);
  expect(t.lowSpace.stopsGrowth(false)).toBe(stops);
  expect(t.lowSpace.stopsGrowth(true)).toBe(stops);
});

it("a new leader keeps the low-space decision until every active voter has reported", () => {
  const t = leader(3);
  t.lowSpace.record(2, false);
  expect([t.lowSpace.stopsGrowth(true), t.lowSpace.stopsGrowth(false)]).toEqual([true, false]);
  t.lowSpace.record(3, false);
  expect(t.lowSpace.stopsGrowth(true)).toBe(false);
  t.lowSpace.leaderChanged();
  expect(t.lowSpace.stopsGrowth(true)).toBe(true);
});

it("a leader without its files transfers leadership only once all its entries are committed", () => {
  const t = leader(5);
  t.capacity.hasLostFiles = true;
  t.tell([1, 3, 4, 5]);
  t.handOver.tick(0);
  expect(t.transfers).toEqual([]);
  t.log.commitIndex = t.log.lastIndex;
  t.handOver.tick(1);
  expect(t.transfers).toEqual([2]);
});

it("a leader low on space transfers leadership to a voter with space, at a limited rate", () => {
  const t = leader(3);
  t.tell([1, 3]);
  t.handOver.tick(0);
  t.handOver.tick(1);
  expect(t.transfers).toEqual([2]);
  t.handOver.tick(nodeBounds.diskSpaceHandOverMs);
  expect(t.transfers).toEqual([2, 2]);
});

it("does not transfer leadership to a voter that lags", () => {
  const t = leader(3);
  t.tell([1]);
  t.behind.add(2);
  t.behind.add(3);
  t.handOver.tick(0);
  expect(t.transfers).toEqual([]);
  t.behind.delete(2);
  t.handOver.tick(1);
  expect(t.transfers).toEqual([2]);
});

it("regaining leadership does not reset the delay between low-space transfers", () => {
  const t = leader(3);
  t.tell([1, 3]);
  t.handOver.tick(0);
  t.lowSpace.leaderChanged();
  t.tell([1, 3]);
  t.handOver.tick(1);
  expect(t.transfers).toEqual([2]);
});

it("a leader low on space stays leader if no voter has reported free space", () => {
  const t = leader(3);
  t.tell([1, 2, 3]);
  t.handOver.tick(0);
  t.lowSpace.leaderChanged();
  t.handOver.tick(0);
  const ample = leader(3);
  ample.tell([2]);
  ample.handOver.tick(0);
  expect([t.transfers, ample.transfers]).toEqual([[], []]);
});
