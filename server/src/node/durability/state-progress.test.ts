import { expect, it, vi } from "vitest";
import { StateProgress } from "./state-progress.ts";

function measured() {
  const status = { commitIndex: 5, appliedIndex: 5 };
  const flusher = { isBehind: false, durableIndex: 5 };
  const warn = vi.fn();
  const progress = new StateProgress({
    raft: { status: () => status },
    state: { flusher },
    logger: { warn },
    tickMs: 1_000,
    electionTimeoutMs: 1_000,
  });
  const pass = (seconds: number): void => {
    for (let tick = 0; tick < seconds; tick += 1) progress.measure();
  };
  pass(100);
  return { status, flusher, warn, progress, pass };
}

it("reports a stall by the age of a single unapplied entry", () => {
  const { status, flusher, progress, pass } = measured();
  status.commitIndex = 6;
  pass(3);
  expect(progress.isStalled).toBe(false);
  status.commitIndex = 7;
  pass(1);
  expect([progress.applyPendingMs, progress.isStalled, progress.isWriterStalled]).toEqual([
    3_000,
    true,
    false,
  ]);
  flusher.isBehind = true;
  pass(1);
  expect(progress.isWriterStalled).toBe(true);
  status.appliedIndex = 6;
  pass(1);
  expect([progress.applyPendingMs, progress.isWriterStalled]).toEqual([2_000, false]);
  status.commitIndex = 99;
  for (; status.appliedIndex < 20; pass(1)) status.appliedIndex += 1;
  expect([progress.isStalled, progress.isWriterStalled]).toEqual([true, false]);
});

it("warns once a minute while no checkpoint completes", () => {
  const { status, flusher, warn, progress, pass } = measured();
  Object.assign(status, { commitIndex: 9, appliedIndex: 9 });
  pass(59);
  expect(warn).not.toHaveBeenCalled();
  pass(61);
  expect(warn).toHaveBeenCalledTimes(2);
  flusher.durableIndex = 8;
  pass(1);
  expect(progress.checkpointPendingMs).toBe(0);
});
