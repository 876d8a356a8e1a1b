import { pino } from "pino";
import { beforeEach, describe, expect, it } from "vitest";
import { bounds } from "../../bounds.js";
import { type FollowerStatus, idText, type Member } from "../../raft/index.js";
import { membershipRefused } from "../failure.js";
import type { AdministeredChange, AdministeredDone } from "./administration.js";
import { Autopilot } from "./autopilot.js";

const STEADY_MS = bounds.steadyMs;
const TICK_MS = 1_000;

const DEAD_MS = 60_000;
/** A leader with a follower that is a learner, and what the autopilot asked for. */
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
      leadsUpToDate: true,
      followers: () => [this.learner, ...this.#voters],
      configuration: this.#configuration,
    },
    removeDeadAfterMs: DEAD_MS,
    memberList: { seeksVote: () => this.seeksVote },
    administration: { change: (change, done) => this.asked.push({ change, done }) },
    logger: pino({ base: null }, { write: (line: string) => this.lines.push(line) }),
  });

  /** The voters are so many, this one among them, and those are silent. */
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

  /** Time goes on for so long, tick by tick. Returns how often it has asked by then. */
  pass(ms: number): number {
    for (const untilMs = this.#nowMs + ms; this.#nowMs < untilMs; ) {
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

describe("a learner that is to have a vote", () => {
  it("gets it once it has kept up for a while, as if an operator had asked for it", () => {
    expect(leader.pass(STEADY_MS)).toBe(0);
    expect(leader.pass(TICK_MS)).toBe(1);
    expect(leader.asked[0]?.change).toMatchObject({ case: "promote", value: { member: idText(4) } });
    leader.asked[0]?.done({ kind: "done", memberId: 4 });
    expect(leader.autopilot.promotions).toBe(1);
    expect(leader.lines).toEqual([expect.stringMatching(/promoted a learner/)]);
  });

  it("begins anew when it fell behind, or there is another leader", () => {
    leader.pass(STEADY_MS);
    leader.learner = { ...leader.learner, caughtUp: false };
    leader.pass(TICK_MS);
    leader.learner = { ...leader.learner, caughtUp: true };
    expect(leader.pass(STEADY_MS)).toBe(0);
    leader.autopilot.leaderChanged();
    expect(leader.pass(STEADY_MS)).toBe(0);
    expect(leader.pass(TICK_MS)).toBe(1);
  });

  it("is asked for one time after the other while that is refused, and the log says so once", () => {
    leader.pass(STEADY_MS + TICK_MS);
    expect(leader.pass(3 * bounds.autopilotRetryMs)).toBe(1);
    for (let times = 1; times <= 3; times++) {
      leader.asked[times - 1]?.done(membershipRefused("too few voters are up"));
      expect(leader.pass(bounds.autopilotRetryMs)).toBe(times + 1);
    }
    expect(leader.lines).toEqual([expect.stringMatching(/cannot promote a member yet/)]);
    expect(leader.autopilot.promotions).toBe(0);
  });
});

it("leaves learners alone that are to stay so, and voters", () => {
  leader.seeksVote = false;
  expect(leader.pass(3 * STEADY_MS)).toBe(0);
  leader.seeksVote = true;
  leader.learner = { ...leader.learner, standing: "voter" };
  expect(leader.pass(3 * STEADY_MS)).toBe(0);
});

describe("a voter that is silent", () => {
  beforeEach(() => {
    leader.seeksVote = false;
  });

  it("is removed after so long, if another has come in its place", () => {
    leader.setVoters(4, 13);
    expect(leader.pass(DEAD_MS)).toBe(0);
    expect(leader.pass(TICK_MS)).toBe(1);
    expect(leader.asked[0]?.change).toMatchObject({ case: "remove", value: { member: idText(13) } });
    leader.asked[0]?.done({ kind: "done", memberId: 13 });
    expect(leader.autopilot.removals).toBe(1);
    expect(leader.lines).toEqual([expect.stringMatching(/has been replaced/)]);
  });

  it.each([1, 3, 5])("stays while the cluster would bear less without it, as one of %i", (count) => {
    leader.setVoters(count, 13);
    expect(leader.pass(3 * DEAD_MS)).toBe(0);
  });

  it("is not followed by another before somebody has got a vote", () => {
    leader.setVoters(6, 13, 14);
    leader.pass(DEAD_MS + TICK_MS);
    leader.asked[0]?.done({ kind: "done", memberId: 13 });
    leader.setVoters(5, 14);
    expect(leader.pass(3 * DEAD_MS)).toBe(1);
    leader.setVoters(6, 14);
    expect(leader.pass(TICK_MS)).toBe(2);
  });

  it("stays when it was heard of in between", () => {
    leader.setVoters(4, 13);
    leader.pass(DEAD_MS);
    leader.setVoters(4);
    leader.pass(TICK_MS);
    leader.setVoters(4, 13);
    expect(leader.pass(DEAD_MS)).toBe(0);
  });
});
