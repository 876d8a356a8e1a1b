import { expect, it } from "vitest";
import { DEADLINES_LEVEL } from "../../state-machine/limits.ts";
import { del, put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { nodeBounds } from "../bounds.ts";
import { KeyDeadlines } from "./key-deadlines.ts";
import { LeaseTimers } from "./lease-timers.ts";

const HELD_MS_MAX = 500;

/** A state whose wall clock is far behind, and a leader whose own clock starts at 0 with `lead`. */
function cluster() {
  const t = new TestMachine();
  t.reachLevel(DEADLINES_LEVEL);
  t.stamp = { timeMs: 1, ledMs: 0 };
  const keys = new KeyDeadlines(t);
  const timers = new LeaseTimers(Number.POSITIVE_INFINITY, keys);
  const lead = () => {
    keys.synchronize(0);
    timers.start(
      { all: () => t.machine.leasesWithoutDeadline(), get: (id) => t.machine.leaseInfo(id) },
      0,
      1,
    );
  };
  const expiring = (key, ttlMs) => t.run(put(key, "", { ttlMs }));
  return { t, keys, timers, lead, expiring };
}

it("expires a session first, however many keys are overdue, and keeps no timer for a key", () => {
  const { t, timers, lead, expiring } = cluster();
  for (let at = 0; at < 3 * nodeBounds.leasesInheritedMax; at++) expiring(`/${at}`, 1_000);
  const session = t.lease({ ttlMs: 2_000, session: true });
  lead();
  expect(timers.size).toBe(1);
  const { expired } = timers.tick(2_000, HELD_MS_MAX);
  expect([expired[0], new Set(expired).size]).toEqual([session, nodeBounds.leaseBatchMax]);
});

it("gives a key only its remaining time under a new leader, and no checkpoint", () => {
  const { t, timers, lead, expiring } = cluster();
  const { lease } = expiring("/a", 60_000);
  t.stamp = { timeMs: 1, ledMs: 55_000 };
  t.run(put("/b"));
  lead();
  expect([timers.remaining(lease, 1_000), timers.dueMs(1_000)]).toEqual([4_000, 5_000]);
  expect(timers.tick(4_999, HELD_MS_MAX)).toMatchObject({ expired: [], unrenewed: [] });
  expect(timers.tick(5_000, HELD_MS_MAX).expired).toEqual([lease]);
});

it("does not count the time between two leaders against a key that is put afterwards", () => {
  const { t, keys, expiring } = cluster();
  expiring("/old", 60_000);
  keys.synchronize(0);
  t.term += 1;
  const { lease } = expiring("/new", 5_000);
  expect([keys.leaseRemainingMs(lease, 9_000), [...keys.due(13_999)]]).toEqual([5_000, []]);
});

it("renews a key's lease only through the log, and does not expire it meanwhile", () => {
  const { t, timers, lead, expiring } = cluster();
  const { lease } = expiring("/a", 1_000);
  lead();
  expect(timers.checkpointed([lease])).toEqual([lease]);
  timers.resetBegins([lease]);
  expect(timers.tick(5_000, HELD_MS_MAX).expired).toEqual([]);
  t.stamp = { timeMs: 1, ledMs: 900 };
  t.run({
    kind: "checkpoint",
    term: t.term,
    leases: [{ id: lease, remainingMs: 0 }],
    asOfIndex: t.machine.appliedIndex,
  });
  timers.resetEnded([lease], 1, true);
  expect([timers.renew([lease], 5_000), timers.remaining(lease, 5_000)]).toEqual([[1_000], 1_000]);
  expect(timers.tick(5_999, HELD_MS_MAX).expired).toEqual([]);
  expect(timers.tick(6_000, HELD_MS_MAX).expired).toEqual([lease]);
});

it("knows the time that a deleted version would have left, whatever the wall clocks say", () => {
  const { t, keys, expiring } = cluster();
  const { revision } = expiring("/a", 60_000);
  t.stamp = { timeMs: 9e12, ledMs: 10_000 };
  t.run(del("/a"));
  t.flush();
  t.restart();
  const { entry } = t.range("/a", { revision }).entries[0];
  expect([0, 20_000, 70_000].map((nowMs) => keys.remainingMs(entry, nowMs))).toEqual([50_000, 30_000, 0]);
});

it("does not go back at an entry without a stamp, such as a change of members", () => {
  const { t, keys, expiring } = cluster();
  const { lease } = expiring("/a", 20_000);
  keys.synchronize(0);
  t.machine.apply(t.machine.appliedIndex + 1, t.term, []);
  expect(keys.leaseRemainingMs(lease, 16_000)).toBe(4_000);
});
