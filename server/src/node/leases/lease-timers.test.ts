import { describe, expect, test } from "vitest";
import type { LeaseId } from "../../state-machine/index.ts";
import { TestMachine } from "../../state-machine/machine.test-support.ts";
import { nodeBounds } from "../bounds.ts";
import { KeyDeadlines } from "./key-deadlines.ts";
import { LeaseTimers, type StoredLeases, type TimedLease } from "./lease-timers.ts";

function timed(id: number, ttlMs: number, options: Partial<TimedLease> = {}): TimedLease {
  return { id, ttlMs, remainingMs: 0, keyCount: 0, ...options };
}

/** Maximum milliseconds by which a pending renewal delays a lease's expiry. */
const HELD_MS_MAX = 500;

const lease = timed(1, 1_000);

/** Creates a fake store that contains the given leases. */
function stored(...leases: readonly TimedLease[]): StoredLeases {
  return { all: () => leases, get: (id) => leases.find((each) => each.id === id) };
}

function started(leases: readonly TimedLease[] = [lease]): LeaseTimers {
  const clock = new LeaseTimers(500, new KeyDeadlines(new TestMachine()));
  clock.start(stored(...leases), 0, 3);
  return clock;
}

/**
 * Ticks every 100 ms from `fromMs` to `toMs`, applying every proposal immediately. Returns the expired
 * leases.
 */
function run(clock: LeaseTimers, fromMs: number, toMs: number): LeaseId[] {
  const expired: LeaseId[] = [];
  for (let now = fromMs; now <= toMs; now += 100) {
    const due = clock.tick(now, HELD_MS_MAX);
    expired.push(...due.expired);
    for (const id of due.expired) clock.ended(id);
    clock.expirySettled(due.expired, clock.term, "applied");
    clock.checkpointSettled(clock.term);
  }
  return expired;
}

test("a lease expires after its full TTL and is reported once", () => {
  const clock = started();
  expect(run(clock, 100, 900)).toEqual([]);
  expect(run(clock, 1_000, 2_000)).toEqual([1]);
});

test("a renewal restores the full TTL", () => {
  const clock = started();
  run(clock, 100, 900);
  expect(clock.renew([1], 900)).toEqual([1_000]);
  expect(run(clock, 1_000, 1_800)).toEqual([]);
  expect(run(clock, 1_900, 2_000)).toEqual([1]);
});

test("a keepalive after a proposed expiry reports the lease as neither alive nor expired", () => {
  const clock = started();
  run(clock, 100, 900);
  expect(clock.tick(1_000, HELD_MS_MAX).expired).toEqual([1]);
  expect(clock.renew([1], 1_010)).toBeUndefined();
});

test("a pending renewal delays a lease's expiry, but only up to the renewal timeout", () => {
  const clock = started();
  run(clock, 100, 900);
  clock.renewalBegins([1], 3, 900);
  expect(run(clock, 1_000, 1_400)).toEqual([]);
  // Further renewals do not extend the delay.
  clock.renewalBegins([1], 3, 1_400);
  expect(run(clock, 1_500, 1_500)).toEqual([1]);
});

test("a failed renewal does not delay expiry", () => {
  const clock = started();
  run(clock, 100, 900);
  clock.renewalBegins([1], 3, 900);
  clock.renewalBegins([1], 3, 900);
  clock.renewalEnded([1], clock.term);
  expect(run(clock, 1_000, 1_000)).toEqual([]);
  clock.renewalEnded([1], clock.term);
  expect(run(clock, 1_100, 1_100)).toEqual([1]);
});

test("the outcome of a renewal from an earlier term is ignored", () => {
  const clock = started();
  clock.renewalBegins([1], 3, 900);
  clock.start(stored(lease), 0, 4);
  expect(run(clock, 100, 1_000)).toEqual([1]);
  clock.start(stored(lease), 0, 4);
  clock.renewalBegins([1], 4, 900);
  clock.renewalEnded([1], 3);
  expect(run(clock, 100, 1_400)).toEqual([]);
});

test("a renewal received before the new leader starts its lease timers delays expiry", () => {
  const clock = started();
  clock.stop();
  clock.renewalBegins([1], 4, 100);
  clock.start(stored({ ...lease, remainingMs: 50 }), 200, 4);
  expect(run(clock, 300, 700)).toEqual([]);
  clock.renewalEnded([1], 4);
  expect(run(clock, 800, 800)).toEqual([1]);
});

test("a leader that stalled reads queued keepalives before expiring leases", () => {
  const clock = started();
  run(clock, 100, 400);
  expect(clock.tick(5_000, HELD_MS_MAX).expired).toEqual([]);
  expect(clock.renew([1], 5_050)).toEqual([1_000]);
  expect(run(clock, 5_100, 5_900)).toEqual([]);
});

test("a lease expires although the leader stalls before every tick, and a renewed one does not", () => {
  const clock = started([lease, timed(2, 1_000)]);
  const expiredAt: [number, readonly LeaseId[]][] = [];
  for (let tick = 1; tick <= 20; tick++) {
    const { expired } = clock.tick(tick * 2_000, HELD_MS_MAX);
    if (expired.length > 0) expiredAt.push([tick, expired]);
    for (const id of expired) clock.ended(id);
    clock.expirySettled(expired, clock.term, "applied");
    // Each stall is longer than the TTL, and the keepalives are read only after every third one.
    if (tick % 3 === 0) expect(clock.renew([2], tick * 2_000 + 1)).toEqual([1_000]);
  }
  expect(expiredAt).toEqual([[1 + nodeBounds.leaseStalledTicksMax, [1]]]);
});

test("leases do not expire on a follower", () => {
  const clock = started();
  clock.stop();
  expect(run(clock, 100, 5_000)).toEqual([]);
});

test("a new leader gives every lease its full TTL", () => {
  const clock = started();
  run(clock, 100, 900);
  clock.stop();
  clock.start(stored(lease), 900, 4);
  expect(run(clock, 1_000, 1_800)).toEqual([]);
  expect(clock.term).toBe(4);
});

test("a lease granted with a reused id gets a new deadline", () => {
  const clock = started();
  run(clock, 100, 900);
  clock.granted(lease, 900);
  expect(run(clock, 1_000, 1_800)).toEqual([]);
  expect(run(clock, 1_900, 1_900)).toEqual([1]);
});

describe("more leases than a new leader takes over in one step", () => {
  const first = Array.from({ length: 2 * nodeBounds.leasesInheritedMax }, (_, i) => timed(i + 10, 60_000));

  test("leases that predate a new leader expire one full TTL after its election", () => {
    const clock = started([...first, lease]);
    expect(run(clock, 100, 900)).toEqual([]);
    expect(run(clock, 1_000, 1_000)).toEqual([1]);
  });

  test("a new leader can renew and query existing leases before it has started their timers", () => {
    const clock = started([...first, lease, timed(2, 1_000, { remainingMs: 400 })]);
    expect(clock.renew([1, 3], 50)).toEqual([1_000, 0]);
    expect(clock.remaining(2, 50)).toBe(350);
    expect(clock.checkpointed([1, 2])).toEqual([2]);
    expect(run(clock, 100, 1_000)).toEqual([2]);
    expect(run(clock, 1_100, 1_100)).toEqual([1]);
  });

  test("a lease that is granted again before the new leader starts its timer gets a new deadline", () => {
    const clock = started([...first, lease]);
    clock.granted(timed(1, 2_000), 50);
    expect(run(clock, 100, 2_000)).toEqual([]);
    expect(run(clock, 2_100, 2_100)).toEqual([1]);
  });
});

describe("many simultaneous expiries", () => {
  test("leases that expire together are reported in batches, each after the previous one settles", () => {
    const count = nodeBounds.leaseBatchMax + 5;
    const clock = started(Array.from({ length: count }, (_, i) => timed(i + 1, 1_000)));
    run(clock, 100, 900);
    const first = clock.tick(1_000, HELD_MS_MAX).expired;
    expect(first).toHaveLength(nodeBounds.leaseBatchMax);
    expect(clock.tick(1_025, HELD_MS_MAX).expired).toEqual([]);
    for (const id of first) clock.ended(id);
    clock.expirySettled(first, 3, "applied");
    expect(clock.tick(1_050, HELD_MS_MAX).expired).toHaveLength(5);
  });

  test("an expiry batch has a key limit, but always contains at least one lease", () => {
    const keyCount = nodeBounds.leaseBatchKeysMax;
    const clock = started([
      timed(1, 1_000, { keyCount: 3 * keyCount }),
      timed(2, 1_001, { keyCount: keyCount - 1 }),
      timed(3, 1_002, { keyCount: 1 }),
      timed(4, 1_003, { keyCount: 1 }),
    ]);
    run(clock, 100, 900);
    const batches: LeaseId[][] = [];
    for (let now = 1_010; now < 1_100; now += 25) {
      const { expired } = clock.tick(now, HELD_MS_MAX);
      if (expired.length > 0) batches.push([...expired]);
      for (const id of expired) clock.ended(id);
      clock.expirySettled(expired, 3, "applied");
    }
    expect(batches).toEqual([[1], [2, 3], [4]]);
  });

  test("a failed expiry proposal is retried", () => {
    const clock = started();
    run(clock, 100, 900);
    expect(clock.tick(1_000, HELD_MS_MAX).expired).toEqual([1]);
    clock.expirySettled([1], 2, "refused");
    expect(clock.tick(1_025, HELD_MS_MAX).expired).toEqual([]);
    clock.expirySettled([1], 3, "refused");
    expect(clock.tick(1_050, HELD_MS_MAX).expired).toEqual([1]);
  });
});

describe("a lease with a proposed expiry", () => {
  const proposed = (): LeaseTimers => {
    const clock = started();
    run(clock, 100, 900);
    expect(clock.tick(1_000, HELD_MS_MAX).expired).toEqual([1]);
    expect(clock.renew([1], 1_010)).toBeUndefined();
    return clock;
  };

  test("a lease can be renewed again after its expiry proposal is rejected", () => {
    const clock = proposed();
    clock.expirySettled([1], 3, "refused");
    expect(clock.renew([1], 1_030)).toEqual([1_000]);
  });

  test("a lease cannot be renewed while the outcome of its expiry is unknown, even if a second proposal is rejected", () => {
    const clock = proposed();
    clock.expirySettled([1], 3, "unknown");
    expect(clock.renew([1], 1_020)).toBeUndefined();
    expect(clock.tick(1_025, HELD_MS_MAX).expired).toEqual([1]);
    clock.expirySettled([1], 3, "refused");
    expect(clock.renew([1], 1_030)).toBeUndefined();
    expect(clock.tick(1_050, HELD_MS_MAX).expired).toEqual([1]);
  });

  test("a lease can be renewed again if it still exists after its retried expiry proposal is applied", () => {
    const clock = proposed();
    clock.expirySettled([1], 3, "unknown");
    expect(clock.tick(1_025, HELD_MS_MAX).expired).toEqual([1]);
    clock.expirySettled([1], 3, "applied");
    expect(clock.renew([1], 1_030)).toEqual([1_000]);
  });

  test("a lease's pending expiry does not affect other leases renewed in the same call", () => {
    const clock = started([lease, timed(2, 2_000)]);
    run(clock, 100, 900);
    expect(clock.tick(1_000, HELD_MS_MAX).expired).toEqual([1]);
    expect(clock.renew([1, 2], 1_010)).toBeUndefined();
    expect(clock.remaining(2, 1_010)).toBe(2_000);
  });

  test("a pending expiry does not affect a new lease with the same id", () => {
    const clock = proposed();
    clock.expirySettled([1], 3, "unknown");
    clock.granted(lease, 1_020);
    expect(clock.renew([1], 1_030)).toEqual([1_000]);
  });
});

test("a lease does not expire while its renewal waits for the log", () => {
  const clock = started();
  run(clock, 100, 900);
  clock.resetBegins([1]);
  expect(clock.tick(1_000, HELD_MS_MAX).expired).toEqual([]);
  clock.resetEnded([1], 3, false);
  expect(clock.tick(1_025, HELD_MS_MAX).expired).toEqual([1]);
});

describe("checkpoints", () => {
  const long = timed(7, 60_000);
  const checkpointsOf = (clock: LeaseTimers, fromMs: number, toMs: number) => {
    const found: [atMs: number, remainingMs: number][] = [];
    for (let now = fromMs; now <= toMs; now += 100) {
      for (const { remainingMs } of clock.tick(now, HELD_MS_MAX).unrenewed) found.push([now, remainingMs]);
      clock.checkpointSettled(clock.term);
    }
    return found;
  };

  test("an unrenewed lease is checkpointed each time its age under this leader doubles", () => {
    const found = checkpointsOf(started([long]), 100, 40_000);
    expect(found).toEqual([2_000, 4_000, 8_000, 16_000, 32_000].map((atMs) => [atMs, 60_000 - atMs]));
  });

  test("a lease granted or renewed under the current leader is not checkpointed", () => {
    const clock = started([long]);
    checkpointsOf(clock, 100, 1_000);
    clock.renew([7], 1_000);
    clock.granted(timed(8, 60_000), 1_000);
    expect(checkpointsOf(clock, 1_100, 60_900)).toEqual([]);
    expect(clock.checkpointed([7, 8])).toEqual([]);
  });

  test("an unrenewed lease expires through checkpoints even if every leader's term is shorter than its TTL", () => {
    let remainingMs = 0;
    let elections = 0;
    const clock = new LeaseTimers(500, new KeyDeadlines(new TestMachine()));
    for (let ended = false; !ended; elections++) {
      const office = { ...long, remainingMs };
      clock.start(stored(office), 0, elections);
      for (let now = 100; now <= 5_000 && !ended; now += 100) {
        const due = clock.tick(now, HELD_MS_MAX);
        for (const checkpoint of due.unrenewed) remainingMs = checkpoint.remainingMs;
        clock.checkpointSettled(elections);
        ended = due.expired.length > 0;
      }
      expect(elections).toBeLessThan(30);
    }
    // The lease must not expire early: the terms add up to at least its TTL.
    expect(elections * 5_000).toBeGreaterThanOrEqual(60_000);
  });

  test("a renewal first clears the lease's checkpoint in the log, and no checkpoint is made meanwhile", () => {
    const clock = started([long]);
    expect(checkpointsOf(clock, 100, 2_000)).toHaveLength(1);
    expect(clock.checkpointed([7, 8])).toEqual([7]);
    clock.resetBegins([7]);
    // A checkpoint after the clearing entry would leave too short a remaining time in the log.
    expect(checkpointsOf(clock, 2_100, 9_000)).toEqual([]);
    clock.resetEnded([7], 2, true);
    expect(clock.checkpointed([7])).toEqual([7]);
    clock.resetEnded([7], 3, true);
    expect(clock.checkpointed([7])).toEqual([]);
    clock.renew([7], 9_000);
    expect(checkpointsOf(clock, 9_100, 68_900)).toEqual([]);
    expect(clock.tick(69_000, HELD_MS_MAX).expired).toEqual([7]);
  });

  test("a lease checkpoint remains if the entry that clears it fails", () => {
    const clock = started([{ ...long, remainingMs: 50_000 }]);
    clock.resetBegins([7]);
    clock.resetEnded([7], 3, false);
    expect(clock.checkpointed([7])).toEqual([7]);
  });

  test("a new leader takes a lease's remaining time from its checkpoint", () => {
    const clock = started([{ ...lease, remainingMs: 300 }]);
    expect(run(clock, 100, 200)).toEqual([]);
    expect(clock.checkpointed([1])).toEqual([1]);
    expect(run(clock, 300, 300)).toEqual([1]);
  });
});
