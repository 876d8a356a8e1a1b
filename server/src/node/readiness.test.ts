import { beforeEach, expect, it } from "vitest";
import { noQuorum } from "./failure.ts";
import { Readiness } from "./readiness.ts";
import type { ReadCallback } from "./requests/reads.ts";

let status: { leader: number; unheard: boolean; stalled: boolean; commitIndex: number; appliedIndex: number };
let questions: ReadCallback[];
let readiness: Readiness;
let nowMs: number;

beforeEach(() => {
  status = { leader: 0, unheard: false, stalled: false, commitIndex: 7, appliedIndex: 7 };
  questions = [];
  nowMs = 0;
  readiness = new Readiness({ stallMs: 1_000, status: () => status, read: (fresh) => questions.push(fresh) });
});

const lead = (leader: number): void => {
  status.leader = leader;
  readiness.leaderChanged();
};

function tick(afterMs = 100): void {
  nowMs += afterMs;
  readiness.tick(nowMs);
}

it("a node is not ready until it has received and applied the leader's read index", () => {
  tick();
  expect(readiness.state).toEqual({ ready: false, reason: "no leader" });
  expect(questions).toEqual([]);
  lead(2);
  // The node has applied up to its own commit index, but that may be far behind the leader's.
  expect(readiness.state).toEqual({ ready: false, reason: "catching up with the leader" });
  tick();
  expect(questions).toHaveLength(1);
  questions[0]?.();
  expect(readiness.state).toEqual({ ready: true, reason: "ok" });
  tick();
  expect(questions).toHaveLength(1);
});

it("the readiness check retries a failed read index request", () => {
  lead(2);
  questions[0]?.(noQuorum);
  expect(readiness.state.ready).toBe(false);
  tick();
  questions[1]?.();
  expect(readiness.state.ready).toBe(true);
});

it("the readiness check queries each new leader and ignores responses to earlier requests", () => {
  lead(2);
  lead(0);
  expect(questions).toHaveLength(1);
  lead(2);
  questions[0]?.();
  expect(readiness.state.ready).toBe(false);
  questions[1]?.();
  expect(readiness.state.ready).toBe(true);
  lead(3);
  expect(readiness.state.ready).toBe(false);
});

it("a node is not ready while the leader does not receive its messages", () => {
  lead(2);
  questions[0]?.();
  status.unheard = true;
  expect(readiness.state).toEqual({ ready: false, reason: "this node's messages do not reach the leader" });
});

it("a node stays ready with a small apply backlog, but not with a large one", () => {
  lead(2);
  questions[0]?.();
  status.commitIndex = 9;
  expect(readiness.state.ready).toBe(true);
  status.commitIndex = 2_000;
  expect(readiness.state).toEqual({ ready: false, reason: "applying entry 7 of 2000" });
});

it("the readiness check requests a new read index after a process stall", () => {
  lead(2);
  questions[0]?.();
  tick(1_000);
  expect(readiness.state.ready).toBe(true);
  tick(1_001);
  expect(readiness.state.ready).toBe(false);
  questions[1]?.();
  expect(readiness.state.ready).toBe(true);
});

it("the readiness check retries an unreachable leader on the next tick, not immediately", () => {
  lead(2);
  questions[0]?.();
  readiness.leaderUnreachable();
  expect(readiness.state.ready).toBe(false);
  expect(questions).toHaveLength(1);
  tick();
  questions[1]?.();
  expect(readiness.state.ready).toBe(true);
});

it("a waiter makes a node that seemed current read again, until a read succeeds", () => {
  lead(2);
  questions.shift()?.();
  let wakes = 0;
  readiness.afterNextRead(() => wakes++);
  tick();
  questions.shift()?.(noQuorum);
  expect(wakes).toBe(0);
  tick();
  questions.shift()?.();
  tick();
  expect([wakes, questions.length]).toEqual([1, 0]);
});
