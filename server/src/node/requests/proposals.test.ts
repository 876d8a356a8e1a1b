import { describe, expect, it, vi } from "vitest";
import { eventuallyPasses } from "../../../../test/eventually.ts";
import type { CommandBody, Result } from "../../state-machine/index.ts";
import { nodeBounds } from "../bounds.ts";
import { type Failure, leaderLost, noQuorum } from "../failure.ts";
import { Proposals, sessionless } from "./proposals.ts";

const good: CommandBody = { kind: "revoke", lease: 1 };
/** Fits in no int64, so it cannot be encoded. */
const bad: CommandBody = { kind: "revoke", lease: 2 ** 63 };

describe("proposals", () => {
  it("proposals are rejected while too many are pending, and accepted again afterwards", () => {
    vi.spyOn(nodeBounds, "pendingCommandsMax", "get").mockReturnValue(2);
    const proposals = new Proposals({ origin: 1n, firstBatchId: 1, timeoutMs: 1_000 });
    const outcomes: (Result | Failure)[] = [];
    const collect = (): void => proposals.collect(sessionless(good), (outcome) => outcomes.push(outcome));
    collect();
    collect();
    const [batch] = proposals.takeBatches(0);
    collect();
    expect(outcomes).toMatchObject([{ kind: "failure", code: "OVERLOADED" }]);
    proposals.fail(batch?.id ?? 0, noQuorum);
    expect(outcomes).toHaveLength(3);
    collect();
    expect(outcomes).toHaveLength(3);
    expect(proposals.pending).toBe(1);
  });

  it("lease proposals bypass the pending limit and go first, in a separate batch", () => {
    vi.spyOn(nodeBounds, "pendingCommandsMax", "get").mockReturnValue(1);
    const proposals = new Proposals({ origin: 1n, firstBatchId: 1, timeoutMs: 1_000 });
    const outcomes: (Result | Failure)[] = [];
    proposals.collect(sessionless(good), (outcome) => outcomes.push(outcome));
    proposals.collect(sessionless(good), (outcome) => outcomes.push(outcome), true);
    expect(outcomes).toEqual([]);
    expect(proposals.takeBatches(0).map(({ hasLeaseCommands }) => hasLeaseCommands)).toEqual([true, false]);
    expect(proposals.hasCollected).toBe(false);
    proposals.collect(sessionless(good), (outcome) => outcomes.push(outcome), true);
    proposals.stop();
    // Unsent commands were certainly not applied.
    expect(outcomes.map((outcome) => "code" in outcome && outcome.code)).toEqual([
      ...["UNAVAILABLE", "OUTCOME_UNKNOWN", "OUTCOME_UNKNOWN"],
    ]);
    expect(proposals.pending).toBe(0);
  });

  it("an encoding error fails only its own batch", () => {
    const proposals = new Proposals({ origin: 1n, firstBatchId: 1, timeoutMs: 1_000 });
    const outcomes: (Result | Failure)[] = [];
    proposals.collect(sessionless(bad), (outcome) => outcomes.push(outcome));
    expect(proposals.takeBatches(0)).toEqual([]);
    expect(outcomes).toMatchObject([{ kind: "failure", code: "INTERNAL" }]);
    expect(proposals.pending).toBe(0);
    proposals.collect(sessionless(good), (outcome) => outcomes.push(outcome));
    expect(proposals.takeBatches(0)).toHaveLength(1);
    expect(outcomes).toHaveLength(1);
    expect(proposals.pending).toBe(1);
  });

  it("after a leader change, pending proposals are failed in chunks unless they are applied first", async () => {
    const proposals = new Proposals({ origin: 1n, firstBatchId: 1, timeoutMs: 1_000 });
    const outcomes: string[] = [];
    const commands = 3 * nodeBounds.batchCommandsMax;
    for (let at = 0; at < commands; at += 1) {
      proposals.collect(sessionless(good), (outcome) => outcomes.push(outcome.kind));
    }
    const last = proposals.takeBatches(0).at(-1)?.id ?? 0;
    proposals.leaderChanged();
    expect(outcomes.length).toBeLessThan(commands);
    const results = Array<Result>(nodeBounds.batchCommandsMax).fill({ kind: "done", revision: 1 });
    proposals.applied({ batch: { origin: 1n, batchId: last }, results });
    await eventuallyPasses(() => expect(outcomes).toHaveLength(commands));
    expect(outcomes.filter((kind) => kind === "done")).toHaveLength(nodeBounds.batchCommandsMax);
    expect(proposals.pending).toBe(0);
  });
});

describe("after a change of leader", () => {
  const result: Result = { kind: "done", revision: 1 };

  /** One batch, with a write outside a session and one in a session. */
  function interrupted(wasHandedOver: boolean) {
    const proposals = new Proposals({
      origin: 1n,
      firstBatchId: 1,
      timeoutMs: 1_000,
      wasHandedOver: () => wasHandedOver,
    });
    const [plain, ofSession] = [vi.fn(), vi.fn()];
    proposals.collect(sessionless(good), plain);
    proposals.collect({ ...sessionless(good), sessionId: 1 }, ofSession);
    proposals.takeBatches(0);
    proposals.leaderChanged();
    return { proposals, plain, ofSession };
  }

  it("after a leadership transfer, a sessionless write waits for its result, while a session's write fails so that it can be retried", () => {
    const { proposals, plain, ofSession } = interrupted(true);
    proposals.leaderChanged();
    const batch = { origin: 1n, batchId: 1, commands: [] };
    proposals.applied({ batch, results: [result, result] });
    expect([plain.mock.calls, ofSession.mock.calls, proposals.pending]).toEqual([
      [[result]],
      [[leaderLost]],
      0,
    ]);
  });

  it("after a leadership transfer, a pending write fails once the successor's first entry is applied without it", () => {
    const { proposals, plain } = interrupted(true);
    proposals.applied({ batch: undefined, results: [] });
    expect(plain.mock.calls).toEqual([[leaderLost]]);
  });

  it("after an election, a pending write fails immediately", () => {
    expect(interrupted(false).plain.mock.calls).toEqual([[leaderLost]]);
  });
});
