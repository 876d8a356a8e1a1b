import { beforeEach, expect, it, vi } from "vitest";
import { bounds } from "../../bounds.ts";
import { type CommandBody, GROWTH_STOPPED_BYTES } from "../../state-machine/index.ts";
import { del, put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { nodeBounds } from "../bounds.ts";
import { HeldHistory } from "./held-history.ts";
import { Maintenance, type MaintenanceParts } from "./maintenance.ts";

const SPACE_BYTES_MAX = 1_000;
const position = { index: 0, term: 0 };
const flusher = { durableIndex: 0, requestSync: () => undefined };

/** The leader's proposals, each with the callback that reports it as applied or lost. */
let submitted: { body: CommandBody; ended: () => void }[];
let t: TestMachine;

beforeEach(() => {
  submitted = [];
  short = false;
  t = new TestMachine();
  // The leader's one-time proposals are already in the log.
  t.run({
    kind: "limits",
    spaceBytesMax: SPACE_BYTES_MAX,
    sessionResultBytesMax: bounds.sessionResultBytesMax,
  });
  t.run({ kind: "historyId", id: "aa" });
});

/** Whether disk space is so low that puts must be rejected. */
let short: boolean;

/** Creates a `Maintenance` for a node that is leader. */
function leader(parts: Partial<MaintenanceParts> = {}): Maintenance {
  return new Maintenance({
    options: {
      spaceBytesMax: SPACE_BYTES_MAX,
      historyRevisionsKept: 1_000,
      historyKeptMs: 0,
      logEntriesKept: 1_000,
      logBytesKept: 1_000_000,
    },
    raft: { isCaughtUpLeader: true },
    log: { start: () => position, startKeeping: () => 0, term: () => 1 },
    logQueue: { cut: () => undefined },
    state: {
      get machine() {
        return t.machine;
      },
      flusher,
    },
    repairs: { lostIndex: 0 },
    memory: { isLow: false },
    heldHistory: new HeldHistory(),
    sender: { heldIndex: 0, logStartsAt: () => undefined, tick: () => undefined },
    stopsGrowth: () => short,
    submit: (body, ended) => submitted.push({ body, ended }),
    ...parts,
  });
}

/** Makes a large put fail because a small amount of history takes the space it needs. */
function refuseForHistory(): void {
  t.run(put("/a", "v".repeat(300)));
  t.run(put("/b", "v".repeat(100)));
  t.run(del("/b"));
  expect(t.run(put("/c", "v".repeat(400)))).toMatchObject({ code: "SPACE_EXCEEDED" });
}

const proposed = (): CommandBody[] => submitted.map(({ body }) => body);

it("retries a lost low-space compaction at the next interval", () => {
  refuseForHistory();
  const maintenance = leader();
  maintenance.tick(0);
  maintenance.tick(nodeBounds.flushIntervalMs);
  expect(proposed()).toEqual([{ kind: "compact", revision: 3 }]);
  submitted[0]?.ended();
  maintenance.tick(nodeBounds.flushIntervalMs + 1);
  expect(submitted).toHaveLength(1);
  maintenance.tick(2 * nodeBounds.flushIntervalMs);
  expect(proposed()[1]).toEqual({ kind: "compact", revision: 3 });
  t.run({ kind: "compact", revision: 3 });
  submitted[1]?.ended();
  t.run(put("/d"));
  maintenance.tick(3 * nodeBounds.flushIntervalMs);
  expect(submitted).toHaveLength(2);
});

it("does not read the state when a compaction fails, since another entry may be partly applied", () => {
  refuseForHistory();
  const maintenance = leader();
  maintenance.tick(0);
  maintenance.tick(nodeBounds.flushIntervalMs);
  expect(submitted).toHaveLength(1);
  const read = vi.spyOn(t.machine, "compactedRevision", "get");
  submitted[0]?.ended();
  expect(read).not.toHaveBeenCalled();
});

it("compacts early when puts use up the space, but retries a lost compaction only at the next interval", () => {
  const maintenance = leader();
  maintenance.tick(0);
  for (const _ of [1, 2, 3]) t.run(put("/a", "v".repeat(200)));
  maintenance.compactEarlyIfDue(1);
  maintenance.compactEarlyIfDue(2);
  expect(proposed()).toEqual([{ kind: "compact", revision: 2 }]);
  submitted[0]?.ended();
  maintenance.compactEarlyIfDue(3);
  expect(submitted).toHaveLength(1);
  maintenance.tick(nodeBounds.flushIntervalMs);
  t.run({ kind: "compact", revision: 2 });
  submitted[1]?.ended();
  t.run(put("/a", "v".repeat(200)));
  maintenance.compactEarlyIfDue(nodeBounds.flushIntervalMs + 1);
  expect(submitted).toHaveLength(3);
});

it("compacts even a small history immediately if it caused a put to be rejected", () => {
  const maintenance = leader();
  t.run({ kind: "limits", spaceBytesMax: 10_000, sessionResultBytesMax: bounds.sessionResultBytesMax });
  t.run(put("/a", "v".repeat(9_300)));
  t.run(put("/b", "v".repeat(200)));
  t.run(del("/b"));
  maintenance.compactEarlyIfDue(1);
  expect(submitted).toEqual([]);
  expect(t.run(put("/c", "v".repeat(400)))).toMatchObject({ code: "SPACE_EXCEEDED" });
  maintenance.compactEarlyIfDue(2);
  expect(proposed()).toEqual([{ kind: "compact", revision: 3 }]);
});

it("does not compact early if a full store has little history", () => {
  const maintenance = leader();
  t.run({ kind: "limits", spaceBytesMax: 10_000, sessionResultBytesMax: bounds.sessionResultBytesMax });
  t.run(put("/a", "v".repeat(9_400)));
  t.run(put("/b"));
  t.run(del("/b"));
  maintenance.compactEarlyIfDue(1);
  expect(submitted).toEqual([]);
});

it("a new leader does not repeat the compaction for a rejected put", () => {
  refuseForHistory();
  t.run({ kind: "compact", revision: 3 });
  t.run(put("/d"));
  leader().tick(0);
  expect(submitted).toEqual([]);
});

it("does not compact for a rejected put after installing a snapshot that does not record it", () => {
  const maintenance = leader();
  refuseForHistory();
  maintenance.tick(0);
  t.run({ kind: "compact", revision: 3 });
  submitted[0]?.ended();
  t.run(put("/d"));
  t.flush();
  t.restart();
  maintenance.leaderChanged();
  maintenance.tick(nodeBounds.flushIntervalMs);
  expect(submitted).toHaveLength(1);
});

it("rejects puts without compacting while disk space is low, and accepts them again afterwards", () => {
  const { sessionResultBytesMax } = bounds;
  const maintenance = leader();
  t.run(put("/a", "v".repeat(100)));
  t.run(put("/a", "w".repeat(100)));
  short = true;
  maintenance.tick(0);
  expect(proposed()).toEqual([
    { kind: "limits", spaceBytesMax: GROWTH_STOPPED_BYTES, sessionResultBytesMax },
  ]);
  t.run({ kind: "limits", spaceBytesMax: GROWTH_STOPPED_BYTES, sessionResultBytesMax });
  submitted[0]?.ended();
  expect(t.run(put("/b"))).toMatchObject({
    code: "SPACE_EXCEEDED",
    message: expect.stringContaining("low on disk space"),
  });
  expect(t.run(del("/a"))).toMatchObject({ kind: "delete" });
  maintenance.tick(nodeBounds.flushIntervalMs);
  expect(submitted).toHaveLength(1);

  short = false;
  maintenance.tick(2 * nodeBounds.flushIntervalMs);
  expect(proposed()[1]).toEqual({ kind: "limits", spaceBytesMax: SPACE_BYTES_MAX, sessionResultBytesMax });
  t.run({ kind: "limits", spaceBytesMax: SPACE_BYTES_MAX, sessionResultBytesMax });
  expect(t.run(put("/b"))).toMatchObject({ kind: "put" });
});

it("queues a log trim once, and notifies the snapshot sender before the trim is durable", () => {
  const [cut, logStartsAt] = [vi.fn(), vi.fn()];
  const maintenance = leader({
    logQueue: { cut },
    state: { machine: t.machine, flusher: { ...flusher, durableIndex: 5_000 } },
    sender: { heldIndex: Number.POSITIVE_INFINITY, logStartsAt, tick: () => undefined },
  });
  maintenance.tick(0);
  maintenance.tick(nodeBounds.flushIntervalMs);
  expect(cut.mock.calls).toEqual([[{ index: 4_000, term: 1 }]]);
  expect(logStartsAt.mock.calls).toEqual([[4_000], [4_000]]);
});

it("divides a large compaction into entries, and proposes each as soon as the previous one is applied", () => {
  vi.spyOn(nodeBounds, "compactionEntryVersions", "get").mockReturnValue(2);
  for (let count = 0; count < 7; count++) t.run(put("/a"));
  const memory = { isLow: true };
  const maintenance = leader({ memory });
  maintenance.tick(0);
  memory.isLow = false;
  for (const { body, ended } of submitted) {
    t.run(body);
    ended();
    maintenance.compactEarlyIfDue(1);
  }
  expect(proposed()).toEqual([4, 6, 7].map((revision) => ({ kind: "compact", revision })));
});
