import { expect, test, vi } from "vitest";
import { eventuallyPasses } from "../../../../test/eventually.ts";
import { nodeBounds } from "../bounds.ts";
import type { Failure } from "../failure.ts";
import { Reads } from "./reads.ts";

/** Creates `Reads` with a fake Raft that records the context of each read index request. */
function asking(): { reads: Reads; contexts: number[]; begin: () => number } {
  const contexts: number[] = [];
  const raft = { isDetached: false, isLed: true, readIndex: (context: number) => contexts.push(context) };
  const reads = new Reads({ raft, firstContext: 100, retryMs: 500, giveUpMs: 2_000 });
  const begin = (): number => {
    reads.request(0);
    return contexts.at(-1) ?? 0;
  };
  return { reads, contexts, begin };
}

function collect(reads: Reads): (Failure | "fresh")[] {
  const outcomes: (Failure | "fresh")[] = [];
  reads.collect((failure) => outcomes.push(failure ?? "fresh"));
  return outcomes;
}

test("a read is served once its index is applied, not before", () => {
  const { reads, begin } = asking();
  const outcomes = collect(reads);
  const context = begin();
  reads.receive([{ context, index: 7 }], 6);
  expect(outcomes).toEqual([]);
  reads.applied({ index: 7 });
  expect(outcomes).toEqual(["fresh"]);
});

test("a read index response that arrives after a retry serves the read exactly once", () => {
  const { reads, contexts } = asking();
  const outcomes = collect(reads);
  reads.request(0);
  reads.tick(500);
  const [first = 0, second = 0] = contexts;
  expect(second).toBeGreaterThan(first);
  reads.receive([{ context: first, index: 1 }], 1);
  expect(outcomes).toEqual(["fresh"]);
  reads.receive([{ context: second, index: 1 }], 1);
  reads.tick(2_000);
  expect(outcomes).toEqual(["fresh"]);
});

test("the read index of earlier reads does not serve later reads", () => {
  const { reads, begin } = asking();
  const earlier = collect(reads);
  const context = begin();
  const later = collect(reads);
  begin();
  reads.receive([{ context, index: 1 }], 1);
  expect([earlier, later]).toEqual([["fresh"], []]);
});

test("a rejected read index fails the read only if it belongs to the latest attempt", () => {
  const { reads, contexts } = asking();
  const outcomes = collect(reads);
  reads.request(0);
  reads.tick(500);
  const [first = 0, second = 0] = contexts;
  reads.receive([{ context: first, index: undefined }], 1);
  expect(outcomes).toEqual([]);
  reads.receive([{ context: second, index: undefined }], 1);
  expect(outcomes).toMatchObject([{ code: "NO_QUORUM" }]);
});

test("pending read index requests are resent immediately to a new leader", () => {
  const { reads, contexts, begin } = asking();
  const outcomes = collect(reads);
  begin();
  reads.leaderChanged();
  expect(contexts).toHaveLength(2);
  reads.receive([{ context: contexts.at(-1) ?? 0, index: 1 }], 1);
  expect(outcomes).toEqual(["fresh"]);
});

test("a read fails with NO_QUORUM if its index is never confirmed or never applied", () => {
  const { reads, begin } = asking();
  const unconfirmed = collect(reads);
  begin();
  const unapplied = collect(reads);
  reads.receive([{ context: begin(), index: 9 }], 1);
  reads.tick(2_000);
  for (const outcomes of [unconfirmed, unapplied]) expect(outcomes).toMatchObject([{ code: "NO_QUORUM" }]);
});

test("a refused read index fails its reads", () => {
  const { reads, begin } = asking();
  const outcomes = collect(reads);
  reads.receive([{ context: begin(), index: undefined }], 5);
  expect(outcomes).toMatchObject([{ code: "NO_QUORUM" }]);
});

test("a keepalive's read is exempt from the limit on pending reads", () => {
  vi.spyOn(nodeBounds, "pendingReadsMax", "get").mockReturnValue(1);
  const { reads, begin } = asking();
  collect(reads);
  const outcomes: (Failure | "fresh")[] = [];
  reads.collect((failure) => outcomes.push(failure ?? "fresh"), true);
  expect(outcomes).toEqual([]);
  reads.receive([{ context: begin(), index: 1 }], 1);
  expect(outcomes).toEqual(["fresh"]);
  vi.restoreAllMocks();
});

test("reads are rejected while too many are pending, and accepted again afterwards", () => {
  vi.spyOn(nodeBounds, "pendingReadsMax", "get").mockReturnValue(2);
  const { reads, begin } = asking();
  const taken = [collect(reads), collect(reads)];
  expect(collect(reads)).toMatchObject([{ code: "OVERLOADED" }]);
  reads.receive([{ context: begin(), index: 1 }], 1);
  expect(taken).toEqual([["fresh"], ["fresh"]]);
  expect(collect(reads)).toEqual([]);
  vi.restoreAllMocks();
});

test("many pending reads are failed in chunks when the leader is lost, and all at once when the node stops", async () => {
  const { reads, begin } = asking();
  const count = 3 * nodeBounds.failedAtOnceMax;
  const failed = vi.fn();
  for (let at = 0; at < count; at += 1) reads.collect(failed);
  begin();
  reads.leaderUnreachable();
  expect(failed).toHaveBeenCalledTimes(nodeBounds.failedAtOnceMax);
  await eventuallyPasses(() => expect(failed).toHaveBeenCalledTimes(count));
  for (let at = 0; at < count; at += 1) reads.collect(failed);
  reads.stop();
  expect(failed).toHaveBeenCalledTimes(2 * count);
});
