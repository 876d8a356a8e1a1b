import { describe, expect, it } from "vitest";
import { bounds } from "../../bounds.ts";
import { nodeBounds } from "../bounds.ts";
import { HistoryCompaction, type HistoryState } from "./history-compaction.ts";

function state(revision: number, compactedRevision = 0, space: Partial<HistoryState> = {}): HistoryState {
  return {
    revision,
    compactedRevision,
    spaceBytes: 0,
    historyBytes: 0,
    spaceBytesMax: 0,
    curableNoSpaceRevision: 0,
    isMemoryLow: false,
    heldRevision: Number.POSITIVE_INFINITY,
    ...space,
  };
}

describe("compaction by revision count", () => {
  it("compacts only when history exceeds the retention by 10%", () => {
    const compaction = new HistoryCompaction({ historyRevisionsKept: 100, historyKeptMs: 0 });
    expect(compaction.due(0, state(109))).toBeUndefined();
    expect(compaction.due(0, state(111))).toBe(11);
    expect(compaction.due(0, state(115, 10))).toBeUndefined();
  });
});

describe("compaction of revisions being read", () => {
  it("compaction waits for a reader unless space is low", () => {
    const compaction = new HistoryCompaction({ historyRevisionsKept: 100, historyKeptMs: 64_000 });
    const held = { heldRevision: 50 };
    expect(compaction.due(0, state(300, 20, held))).toBe(50);
    expect(compaction.due(0, state(300, 50, held))).toBeUndefined();
    expect(compaction.due(70_000, state(300, 50, held))).toBeUndefined();
    expect(compaction.due(70_000, state(300, 50))).toBe(300);
    const full = { ...held, spaceBytes: 99, historyBytes: 40, spaceBytesMax: 100 };
    expect(compaction.due(70_000, state(300, 50, full))).toBe(300);
  });

  it("a nearly full store keeps a reader's revision while the history is smaller than the free space", () => {
    const compaction = new HistoryCompaction({ historyRevisionsKept: 1_000, historyKeptMs: 0 });
    const nearlyFull = { heldRevision: 50, spaceBytes: 980, spaceBytesMax: 1_000 };
    expect(compaction.due(0, state(300, 20, { ...nearlyFull, historyBytes: 19 }))).toBe(50);
    expect(compaction.due(0, state(300, 50, { ...nearlyFull, historyBytes: 19 }))).toBeUndefined();
    expect(compaction.due(0, state(300, 50, { ...nearlyFull, historyBytes: 20 }))).toBe(300);
  });

  it("successive readers delay compaction by at most one hour in total", () => {
    const compaction = new HistoryCompaction({ historyRevisionsKept: 100, historyKeptMs: 0 });
    const { historyHeldTotalMs } = bounds;
    for (let ms = 0; ms < historyHeldTotalMs; ms += 1_000) {
      const at = 20 + ms / 100_000;
      expect(compaction.due(ms, state(10_000, at, { heldRevision: at }))).toBeUndefined();
    }
    expect(compaction.due(historyHeldTotalMs, state(10_000, 60, { heldRevision: 60 }))).toBe(9_900);
    // The one-hour limit restarts for a reader whose revision is still within the retention.
    expect(
      compaction.due(historyHeldTotalMs + 1, state(10_000, 9_900, { heldRevision: 9_950 })),
    ).toBeUndefined();
    const later = { heldRevision: 9_950 };
    expect(compaction.due(historyHeldTotalMs + 2, state(20_000, 9_950, later))).toBeUndefined();
  });

  it("compaction catches up in steps after the reader finishes", () => {
    const compaction = new HistoryCompaction({ historyRevisionsKept: 100, historyKeptMs: 0 });
    const { historyForgottenMax: step } = nodeBounds;
    expect(compaction.due(0, state(5 * step, 0))).toBe(step);
    expect(compaction.due(0, state(5 * step, 4.5 * step))).toBe(5 * step - 100);
  });
});

describe("compaction by age", () => {
  const retention = { historyRevisionsKept: 1_000_000, historyKeptMs: 64_000 };

  it("compacts revisions older than the retention period, and never newer ones", () => {
    const compaction = new HistoryCompaction(retention);
    const due: [number, number][] = [];
    let compacted = 0;
    // One revision a second, from 1 at 0 ms.
    for (let nowMs = 0; nowMs <= 200_000; nowMs += 500) {
      const revision = 1 + Math.floor(nowMs / 1_000);
      const found = compaction.due(nowMs, state(revision, compacted));
      if (found === undefined) continue;
      compacted = found;
      due.push([nowMs, found]);
      expect(nowMs - (found - 1) * 1_000).toBeGreaterThanOrEqual(64_000);
      expect(nowMs - (found - 1) * 1_000).toBeLessThanOrEqual(66_000);
    }
    expect(due[0]?.[0]).toBeGreaterThanOrEqual(64_000);
    expect(compacted).toBeGreaterThan(130);
  });

  it("compacts the history of an idle store once", () => {
    const compaction = new HistoryCompaction(retention);
    expect(compaction.due(0, state(7))).toBeUndefined();
    expect(compaction.due(64_000, state(7))).toBe(7);
    expect(compaction.due(64_500, state(7, 7))).toBeUndefined();
  });

  it("a new leader restarts the retention period, so nothing is compacted early", () => {
    const compaction = new HistoryCompaction(retention);
    compaction.due(0, state(7));
    compaction.leaderChanged();
    expect(compaction.due(64_000, state(9))).toBeUndefined();
    expect(compaction.due(128_000, state(20))).toBe(9);
  });

  it("a retention period of 0 disables compaction by age", () => {
    const compaction = new HistoryCompaction({ ...retention, historyKeptMs: 0 });
    compaction.due(0, state(7));
    expect(compaction.due(10_000_000, state(7))).toBeUndefined();
  });
});

describe("compaction under space pressure", () => {
  const compaction = new HistoryCompaction({ historyRevisionsKept: 1_000, historyKeptMs: 0 });
  const due = (spaceBytes: number, historyBytes: number) =>
    compaction.due(0, state(100, 50, { spaceBytes, historyBytes, spaceBytesMax: 1_000 }));

  it("compacts half of the history when space is low, and all of it when space is exhausted", () => {
    expect(due(700, 500)).toBeUndefined();
    expect(due(800, 500)).toBe(75);
    expect(due(950, 500)).toBe(100);
    expect(due(1_000, 1)).toBe(100);
  });

  it("does not compact a negligible history while some space remains", () => {
    expect(due(800, 10)).toBeUndefined();
    expect(due(1_000, 0)).toBeUndefined();
  });

  const space = { spaceBytes: 700, historyBytes: 10, spaceBytesMax: 1_000 };
  const refused = (curableNoSpaceRevision: number, revision: number, compactedRevision: number) =>
    compaction.due(0, state(revision, compactedRevision, { ...space, curableNoSpaceRevision }));

  it("after a rejected put, proposes compacting all history, however small, until the compaction is applied", () => {
    expect(refused(100, 101, 50)).toBe(101);
    // The proposal is lost, and more writes have followed.
    compaction.leaderChanged();
    expect(refused(100, 102, 50)).toBe(102);
    expect(refused(100, 102, 102)).toBeUndefined();
    expect(refused(103, 103, 102)).toBe(103);
  });

  it("a new leader does not compact for a put rejected before the last compaction", () => {
    const late = new HistoryCompaction({ historyRevisionsKept: 1_000, historyKeptMs: 0 });
    expect(late.due(0, state(120, 100, { ...space, curableNoSpaceRevision: 100 }))).toBeUndefined();
    expect(late.due(0, state(120, 100, { ...space, curableNoSpaceRevision: 0 }))).toBeUndefined();
  });

  it("does not compact if that cannot free space", () => {
    expect(refused(100, 100, 100)).toBeUndefined();
  });

  it("compacts all history when memory is low, regardless of the space limit", () => {
    const compaction = new HistoryCompaction({ historyRevisionsKept: 1_000, historyKeptMs: 0 });
    const low = { isMemoryLow: true, spaceBytesMax: 1_000_000 };
    expect(compaction.due(0, state(120, 100, { ...low, historyBytes: 1 }))).toBe(120);
    expect(compaction.due(0, state(120, 100, { ...low, historyBytes: 0 }))).toBeUndefined();
  });
});
