import { pino } from "pino";
import { beforeEach, describe, expect, it } from "vitest";
import { type FollowerStatus, idText, type Member } from "../../raft/index.ts";
import { nodeBounds } from "../bounds.ts";
import { changeRejected } from "../failure.ts";
import type { AdministeredChange, AdministeredDone } from "./administration.ts";
import { Autopilot } from "./autopilot.ts";

const STEADY_MS = nodeBounds.steadyMs;
const TICK_MS = 1_000;

const DEAD_MS = 60_000;
/** A fake leader with one learner. It records the autopilot's requests. */
class Leader {
  seeksVote = true;
  learner: FollowerStatus = {
    id: 4,
    standing: "learner",
    state: "replicate",
    matchIndex: 9,
    active: true,
    caughtUp: true,
  };
  readonly #configuration: { members: readonly Member[] } = { members: [] };
  #voters: readonly FollowerStatus[] = [];
  readonly asked: { readonly change: AdministeredChange; readonly done: AdministeredDone }[] = [];
  readonly lines: string[] = [];
  #nowMs = 0;
  readonly autopilot = new Autopilot({
    raft: {
      isCaughtUpLeader: true,
      followers: () => [this.learner, ...this.#voters],
      configuration: this.#configuration,
    },
    removeDeadAfterMs: DEAD_MS,
    memberList: { seeksVote: () => this.seeksVote },
    administration: { change: (change, done) => this.asked.push({ change, done }) },
    logger: pino({ base: null }, { write: (line: string) => this.lines.push(line) }),
  });

  /** Sets the number of voters, including this node, and the unresponsive ones. */
  setVoters(count: number, ...silent: readonly number[]): void {
    const ids = Array.from({ length: count }, (_, at) => 11 + at);
    this.#configuration.members = ids.map((id) => ({
      id,
      name: `n${id}`,
      address: `h:${id}`,
      role: "voter",
    }));
    this.#voters = ids.slice(1).map((id) => {
      const active = !silent.includes(id);
      return { id, standing: "voter", state: "replicate", matchIndex: 9, active, caughtUp: active };
    });
  }

  /** Ticks for `ms`. Returns the number of changes that the autopilot has requested so far. */
  pass(ms: number): number {
    for (const untilMs = this.#nowMs + ms; this.#nowMs < untilMs;) {
      this.#nowMs += TICK_MS;
      this.autopilot.tick(this.#nowMs);
    }
    return this.asked.length;
  }
}

let leader: Leader;
beforeEach(() => {
  leader = new Leader();
});

describe("automatic promotion", () => {
  it("autopilot promotes a learner that has stayed caught up, with an ordinary membership request", () => {
    expect(leader.pass(STEADY_MS)).toBe(0);
    expect(leader.pass(TICK_MS)).toBe(1);
    expect(leader.asked[0]?.change).toMatchObject({ case: "promote", value: { member: idText(4) } });
    leader.asked[0]?.done({ kind: "done", memberId: 4 });
    expect(leader.autopilot.promotions).toBe(1);
    expect(leader.lines).toEqual([expect.stringMatching(/promoted a learner/)]);
  });

  it("autopilot restarts the promotion delay when the learner falls behind or the leader changes", () => {
    leader.pass(STEADY_MS);
    leader.learner = { ...leader.learner, caughtUp: false };
    leader.pass(TICK_MS);
    leader.learner = { ...leader.learner, caughtUp: true };
    expect(leader.pass(STEADY_MS)).toBe(0);
    leader.autopilot.leaderChanged();
    expect(leader.pass(STEADY_MS)).toBe(0);
    expect(leader.pass(TICK_MS)).toBe(1);
  });

  it("autopilot retries a rejected promotion one attempt at a time, and logs the rejection once", () => {
    leader.pass(STEADY_MS + TICK_MS);
    expect(leader.pass(3 * nodeBounds.autopilotRetryMs)).toBe(1);
    for (let times = 1; times <= 3; times++) {
      leader.asked[times - 1]?.done(changeRejected("too few voters are up"));
      expect(leader.pass(nodeBounds.autopilotRetryMs)).toBe(times + 1);
    }
    expect(leader.lines).toEqual([expect.stringMatching(/cannot promote a member yet/)]);
    expect(leader.autopilot.promotions).toBe(0);
  });
});

it("autopilot does not promote permanent learners or voters", () => {
  leader.seeksVote = false;
  expect(leader.pass(3 * STEADY_MS)).toBe(0);
  leader.seeksVote = true;
  leader.learner = { ...leader.learner, standing: "voter" };
  expect(leader.pass(3 * STEADY_MS)).toBe(0);
});

describe("an unresponsive voter", () => {
  beforeEach(() => {
    leader.seeksVote = false;
  });

  it("autopilot removes a dead voter after the timeout if it has a replacement", () => {
    leader.setVoters(4, 13);
    expect(leader.pass(DEAD_MS)).toBe(0);
    expect(leader.pass(TICK_MS)).toBe(1);
    expect(leader.asked[0]?.change).toMatchObject({ case: "remove", value: { member: idText(13) } });
    leader.asked[0]?.done({ kind: "done", memberId: 13 });
    expect(leader.autopilot.removals).toBe(1);
    expect(leader.lines).toEqual([expect.stringMatching(/has been replaced/)]);
  });

  it.each([1, 3, 5])(
    "autopilot keeps a dead voter among %i if removing it would reduce fault tolerance",
    (count) => {
      leader.setVoters(count, 13);
      expect(leader.pass(3 * DEAD_MS)).toBe(0);
    },
  );

  it("autopilot removes no second voter until another member is promoted", () => {
    leader.setVoters(6, 13, 14);
    leader.pass(DEAD_MS + TICK_MS);
    leader.asked[0]?.done({ kind: "done", memberId: 13 });
    leader.setVoters(5, 14);
    expect(leader.pass(3 * DEAD_MS)).toBe(1);
    leader.setVoters(6, 14);
    expect(leader.pass(TICK_MS)).toBe(2);
  });

  it("autopilot keeps a voter that responded before the timeout", () => {
    leader.setVoters(4, 13);
    leader.pass(DEAD_MS);
    leader.setVoters(4);
    leader.pass(TICK_MS);
    leader.setVoters(4, 13);
    expect(leader.pass(DEAD_MS)).toBe(0);
  });
});
