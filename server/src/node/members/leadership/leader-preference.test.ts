import { pino } from "pino";
import { beforeEach, describe, expect, it } from "vitest";
import type { FollowerStatus } from "../../../raft/index.ts";
import { nodeBounds } from "../../bounds.ts";
import { LeaderPreference } from "./leader-preference.ts";

const SELF = 1;
const FIT_MS = nodeBounds.steadyMs;
const TICK_MS = 1_000;

/** A fake leader with priority 50. Tests override the status of its followers. */
class Leader {
  isCaughtUpLeader = true;
  accepts = true;
  #nowMs = 0;
  readonly transfers: number[] = [];
  readonly low = new Set<number>();
  readonly scores = new Map<number, number>();
  readonly behind = new Set<number>();
  readonly learners = new Set<number>();
  readonly #priorities: Readonly<Record<number, number>>;
  readonly preference: LeaderPreference;

  constructor(priorities: Readonly<Record<number, number>>) {
    this.#priorities = priorities;
    this.preference = new LeaderPreference({
      self: SELF,
      raft: this,
      memberList: { priorityOf: (id) => priorities[id] ?? 50 },
      survey: {
        request: () => undefined,
        scoreOf: (id) => this.scores.get(id),
        latePercentOf: () => undefined,
      },
      hasSpace: (id) => !this.low.has(id),
      logger: pino({ level: "silent" }),
    });
  }

  followers(): FollowerStatus[] {
    return Object.keys(this.#priorities).map((key) => {
      const id = Number(key);
      const standing = this.learners.has(id) ? "learner" : "voter";
      const caughtUp = !this.behind.has(id);
      return { id, standing, state: "replicate", matchIndex: 10 - id, active: true, caughtUp };
    });
  }

  transferLeadership(to: number) {
    if (!this.accepts) return { accepted: false, reason: "transferring" } as const;
    this.transfers.push(to);
    return { accepted: true } as const;
  }

  /** Ticks until the time `ms`. */
  until(ms: number): readonly number[] {
    for (; this.#nowMs <= ms; this.#nowMs += TICK_MS) this.preference.tick(this.#nowMs);
    return this.transfers;
  }
}

let leader: Leader;
beforeEach(() => {
  leader = new Leader({ 2: 80, 3: 90, 4: 50, 5: 0 });
});

describe("leader priority", () => {
  it("transfers leadership to the highest-priority voter once it has been healthy for a while", () => {
    expect(leader.until(FIT_MS - TICK_MS)).toEqual([]);
    expect(leader.until(FIT_MS)).toEqual([3]);
    expect(leader.preference.transfers).toBe(1);
  });

  it("passes over a preferred voter whose links are worse than the leader's", () => {
    leader.scores.set(3, 50);
    expect(leader.until(FIT_MS)).toEqual([2]);
  });

  it("keeps leadership if no voter has a higher priority", () => {
    expect(new Leader({ 2: 50, 3: 0 }).until(9 * FIT_MS)).toEqual([]);
  });

  it.each(["low", "behind", "learners"] as const)(
    "does not transfer leadership to higher-priority members that are %s",
    (unfit) => {
      leader[unfit].add(3);
      expect(leader.until(FIT_MS)).toEqual([2]);
    },
  );

  it("restarts a preferred voter's waiting period after it was unhealthy or the leader changed", () => {
    leader.learners.add(2);
    leader.until(FIT_MS - 2 * TICK_MS);
    leader.behind.add(3);
    leader.until(FIT_MS - TICK_MS);
    leader.behind.delete(3);
    expect(leader.until(2 * FIT_MS - TICK_MS)).toEqual([]);
    leader.preference.leaderChanged();
    expect(leader.until(3 * FIT_MS - TICK_MS)).toEqual([]);
    expect(leader.until(3 * FIT_MS)).toEqual([3]);
  });

  it("doubles the delay between priority transfers, up to a limit, when leadership returns quickly", () => {
    const handedOverMs: number[] = [];
    for (let ms = 0; ms <= 2 * nodeBounds.preferenceRememberedMs; ms += TICK_MS) {
      if (leader.until(ms).length === handedOverMs.length) continue;
      handedOverMs.push(ms);
      // The new leader fails immediately.
      leader.preference.leaderChanged();
    }
    const waitedMs = handedOverMs.map((ms, at) => ms - (handedOverMs[at - 1] ?? -TICK_MS) - TICK_MS);
    expect(waitedMs.slice(0, 4)).toEqual([FIT_MS, 2 * FIT_MS, 4 * FIT_MS, 8 * FIT_MS]);
    expect(handedOverMs.length).toBeLessThan(20);
    expect(handedOverMs.at(-1)).toBeGreaterThan(nodeBounds.preferenceRememberedMs);
  });

  it("starts no priority transfer while the leader is not up to date or is already transferring", () => {
    leader.isCaughtUpLeader = false;
    leader.until(FIT_MS);
    leader.isCaughtUpLeader = true;
    leader.accepts = false;
    expect(leader.until(3 * FIT_MS)).toEqual([]);
    leader.accepts = true;
    expect(leader.until(3 * FIT_MS + TICK_MS)).toEqual([3]);
  });
});
