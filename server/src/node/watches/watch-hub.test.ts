import { describe, expect, it, vi } from "vitest";
import { bounds } from "../../bounds.ts";
import { type Change, finish } from "../../state-machine/index.ts";
import type { WatchHistory } from "./history-scan.ts";
import { stepUntil } from "./steps.test-support.ts";
import type { WatchSink, WatchSpec } from "./watch.ts";
import { WatchHub } from "./watch-hub.ts";

const KIB = 1_024;
const value = new Uint8Array(100 * KIB);
/** More changes than fit in one reply, and not a multiple of that limit. */
const LARGE = 35;

const everything: WatchSpec = {
  kind: "path",
  key: "",
  recursive: true,
  previous: false,
  puts: true,
  deletes: true,
  progress: false,
};

function change(revision: number, key: string, bytes = value): Change {
  const entry = { key, value: bytes, createRevision: revision, modRevision: revision, version: 1, lease: 0 };
  return { seq: 0, revision, key, entry, previous: undefined };
}

/** Builds a revision with `count` changes. */
function revisionOf(revision: number, count: number): Change[] {
  return Array.from({ length: count }, (_, i) => change(revision, `/${revision}/${i}`));
}

class History implements WatchHistory {
  readonly changes: Change[] = [];
  isApplied = true;
  compactedRevision = 0;
  /** The revision to which the store was raised. */
  raised = 0;
  fetched: number[] = [];

  get revision(): number {
    return Math.max(this.raised, this.changes.at(-1)?.revision ?? 0);
  }

  changesFrom(revision: number, limit: number, seq: number): readonly Change[] {
    const found = this.changes
      .map((made, at) => ({ ...made, seq: at + 1 }))
      .filter((made) => made.revision >= revision && made.seq >= seq)
      .slice(0, limit);
    this.fetched.push(found.length);
    return found;
  }

  previousOf(): undefined {
    return undefined;
  }
}

interface Delivery {
  readonly keys: readonly string[];
  readonly revision: number;
  readonly more: boolean;
  readonly bytes: number;
}

/** Accepts a set number of deliveries, then blocks until the test allows more. */
class Sink implements WatchSink {
  readonly deliveries: Delivery[] = [];
  capacity = Number.POSITIVE_INFINITY;

  get blocked(): boolean {
    return this.deliveries.length >= this.capacity;
  }

  get keys(): string[] {
    return this.deliveries.flatMap(({ keys }) => keys);
  }

  events(changes: readonly Change[], revision: number, more: boolean): void {
    const bytes = changes.reduce(
      (sum, { entry, previous }) => sum + (entry?.value.length ?? 0) + (previous?.value.length ?? 0),
      0,
    );
    this.deliveries.push({ keys: changes.map(({ key }) => key), revision, more, bytes });
  }

  readonly marks: number[] = [];

  progress(revision: number): void {
    this.marks.push(revision);
  }

  /** The code, message and revision with which the watch was ended. */
  ended: readonly [string, string, number] | undefined;

  end(code: string, message: string, revision: number): void {
    this.ended = [code, message, revision];
  }
}

function hubOf(): { history: History; hub: WatchHub; apply: (changes: readonly Change[]) => void } {
  const history = new History();
  const hub = new WatchHub(history);
  const apply = (changes: readonly Change[]): void => {
    history.changes.push(...changes);
    finish(hub.dispatch(changes));
  };
  return { history, hub, apply };
}

/** Waits until the hub has finished any pending work. */
async function turns(): Promise<void> {
  for (let i = 0; i < 50; i++) await new Promise((resolve) => setImmediate(resolve));
}

function expectBounded({ deliveries, ended }: Sink): void {
  expect(ended).toBeUndefined();
  for (const { bytes } of deliveries) expect(bytes).toBeLessThanOrEqual(bounds.watchReplyBytesMax);
}

describe("an entry with very many changes", () => {
  it("a large entry is dispatched in steps, exactly once per watch, regardless of events between steps", async () => {
    const { history, hub, apply } = hubOf();
    apply(revisionOf(1, 3));
    const [early, resumed, gone, one] = [new Sink(), new Sink(), new Sink(), new Sink()];
    hub.add(everything, 2, early);
    const leaving = hub.add(everything, 2, gone);
    hub.add({ ...everything, key: "/2/7", recursive: false }, 2, one);
    const large = revisionOf(2, 3 * bounds.watchCatchUpChangesMax);
    history.changes.push(...large);
    const steps = hub.dispatch(large);
    expect(steps.next().done).toBe(false);
    expect([early, gone, one].flatMap(({ deliveries }) => deliveries)).toEqual([]);
    hub.remove(leaving);
    hub.add(everything, 1, resumed);
    await stepUntil(() => resumed.keys.length > large.length);
    finish(steps);
    apply(revisionOf(3, 1));
    const keys = [...large.map(({ key }) => key), "/3/0"];
    await stepUntil(() => [early, resumed].every((sink) => sink.keys.at(-1) === "/3/0"));
    expect(early.keys).toEqual(keys);
    expect(resumed.keys).toEqual(["/1/0", "/1/1", "/1/2", ...keys]);
    expect(gone.keys).toEqual([]);
    expect(one.keys).toEqual(["/2/7"]);
  });
});

it("sends a progress notification right after catch-up, only to watches that requested them", async () => {
  const { hub, apply } = hubOf();
  apply([1, 2, 3].flatMap((revision) => revisionOf(revision, 2)));
  const [marked, plain, nothing] = [new Sink(), new Sink(), new Sink()];
  hub.add({ ...everything, progress: true }, 1, marked);
  hub.add(everything, 1, plain);
  hub.add({ ...everything, key: "/none", progress: true }, 1, nothing);
  await turns();
  expect([marked, plain, nothing].map(({ keys }) => keys.length)).toEqual([6, 6, 0]);
  expect([marked, plain, nothing].map(({ marks }) => marks)).toEqual([[3], [], [3]]);
});

it("sends no progress notifications or events before a future start revision", async () => {
  const { hub, apply } = hubOf();
  apply(revisionOf(1, 1));
  const sink = new Sink();
  hub.add({ ...everything, progress: true }, 4, sink);
  await turns();
  apply([2, 3, 4].flatMap((revision) => revisionOf(revision, 1)));
  await turns();
  expect(sink.marks).toEqual([]);
  expect(sink.keys).toEqual(["/4/0"]);
});

describe("a watch of a compacted history", () => {
  it("a watch can start at the compacted revision, but not below it", async () => {
    const { history, hub, apply } = hubOf();
    apply([1, 2, 3].flatMap((revision) => revisionOf(revision, 2)));
    history.compactedRevision = 2;
    const [at, below] = [new Sink(), new Sink()];
    hub.add(everything, 2, at);
    hub.add(everything, 1, below);
    await stepUntil(() => at.deliveries.at(-1)?.revision === 3 && below.ended !== undefined);
    expect(at.keys).toEqual(["/2/0", "/2/1", "/3/0", "/3/1"]);
    expect(below.keys).toEqual([]);
    expect(below.ended).toEqual(["COMPACTED", expect.stringMatching(/oldest that can be watched is 2$/), 2]);
    expect(hub.count).toBe(1);
  });
});

describe("a watch of a range of keys", () => {
  const rest = { previous: false, puts: true, deletes: true, progress: false };
  const keys = ["a", "b/1", "foo", "foo/1", "foobar", "fop", "/path", "\xff"];

  it.each<[string, string, string | undefined, string[]]>([
    ["with a prefix", "foo", "fop", ["foo", "foo/1", "foobar"]],
    ["between two keys", "a", "c", ["a", "b/1"]],
    ["from a key on", "foobar", undefined, ["foobar", "fop", "\xff"]],
    ["of all keys, whatever their shape", "", undefined, keys],
    ["that is empty", "c", "b", []],
  ])(
    "a range watch (%s) receives the same changes live and from history",
    async (_name, key, end, expected) => {
      const { hub, apply } = hubOf();
      const spec: WatchSpec = { kind: "range", key, end, ...rest };
      const [live, late] = [new Sink(), new Sink()];
      const watch = hub.add(spec, 1, live);
      apply(keys.map((changed, i) => change(i + 1, changed, new Uint8Array(1))));
      expect(live.keys).toEqual(expected);
      hub.add(spec, 1, late);
      await stepUntil(() => late.keys.length >= expected.length);
      // Wait to check that no unexpected event follows.
      await new Promise((resolve) => setImmediate(resolve));
      expect(late.keys).toEqual(expected);
      hub.remove(watch);
      apply([change(keys.length + 1, "foobar", new Uint8Array(1))]);
      expect(live.keys).toEqual(expected);
      hub.stop();
      expect(late.ended?.[0]).toBe("UNAVAILABLE");
      expect(hub.count).toBe(0);
    },
  );
});

describe("a watch of large revisions", () => {
  it("a watch receives an oversized revision in parts, and only the last part completes it", () => {
    const { hub, apply } = hubOf();
    const sink = new Sink();
    hub.add(everything, 1, sink);
    const changes = revisionOf(1, LARGE);
    apply(changes);
    expect(sink.keys).toEqual(changes.map(({ key }) => key));
    expect(sink.deliveries.map(({ revision, more }) => [revision, more])).toEqual([
      [0, true],
      [0, true],
      [0, true],
      [1, false],
    ]);
    expectBounded(sink);
  });

  it("a watch receives several small revisions unsplit in one reply", () => {
    const { hub, apply } = hubOf();
    const sink = new Sink();
    hub.add(everything, 1, sink);
    apply([1, 2, 3, 4].flatMap((revision) => revisionOf(revision, 4)));
    expect(sink.deliveries.map(({ keys, revision, more }) => [keys.length, revision, more])).toEqual([
      [8, 2, false],
      [8, 4, false],
    ]);
    expectBounded(sink);
  });

  it("previous values count towards the size limit of a watch reply", () => {
    const { hub, apply } = hubOf();
    const sink = new Sink();
    hub.add({ ...everything, previous: true }, 1, sink);
    apply(revisionOf(1, LARGE).map((made) => ({ ...made, entry: undefined, previous: made.entry })));
    expect(sink.deliveries.length).toBe(4);
    expectBounded(sink);
  });

  it("an unblocked watch receives the rest of a revision, then each later change once", async () => {
    const { hub, apply } = hubOf();
    const sink = new Sink();
    sink.capacity = 2;
    hub.add(everything, 1, sink);
    const first = revisionOf(1, LARGE);
    apply([...first, ...revisionOf(2, 3)]);
    apply(revisionOf(3, 3));
    await turns();
    expect(sink.deliveries.map(({ more }) => more)).toEqual([true, true]);
    sink.capacity = 3;
    hub.drained();
    await turns();
    expect(sink.deliveries.length).toBe(3);
    sink.capacity = Number.POSITIVE_INFINITY;
    hub.drained();
    await stepUntil(() => sink.deliveries.at(-1)?.revision === 3);
    apply(revisionOf(4, 1));
    const all = [...first, ...[2, 3].flatMap((revision) => revisionOf(revision, 3)), ...revisionOf(4, 1)];
    expect(sink.keys).toEqual(all.map(({ key }) => key));
    expectBounded(sink);
  });

  it("a watch blocked between revisions buffers nothing, and resumes from history", async () => {
    const { history, hub, apply } = hubOf();
    const sink = new Sink();
    sink.capacity = 1;
    const watch = hub.add(everything, 1, sink);
    apply([1, 2, 3].flatMap((revision) => revisionOf(revision, 8)));
    expect(sink.deliveries.map(({ revision }) => revision)).toEqual([1]);
    expect(watch.pending).toBe(false);
    expect(watch.nextRevision).toBe(2);
    sink.capacity = Number.POSITIVE_INFINITY;
    hub.drained();
    await stepUntil(() => sink.deliveries.at(-1)?.revision === 3);
    expect(sink.keys).toEqual(history.changes.map(({ key }) => key));
  });

  it("a watch receives the changes of an installed snapshot without duplicates", async () => {
    const { history, hub, apply } = hubOf();
    const sink = new Sink();
    hub.add(everything, 1, sink);
    apply([1, 2].flatMap((revision) => revisionOf(revision, 1)));
    history.changes.push(...revisionOf(3, 1));
    hub.installed();
    await stepUntil(() => sink.deliveries.at(-1)?.revision === 3);
    expect(sink.keys).toEqual(["/1/0", "/2/0", "/3/0"]);
  });

  it("a watch continues across a revision bump, and fails as compacted only if it missed earlier changes", async () => {
    const { history, hub, apply } = hubOf();
    const sink = new Sink();
    const behind = new Sink();
    behind.capacity = 0;
    hub.add(everything, 1, sink);
    hub.add(everything, 1, behind);
    apply(revisionOf(1, 1));
    history.raised = 1_000;
    history.compactedRevision = 1_000;
    apply([]);
    // As after a snapshot, all watches resume from history.
    hub.installed();
    behind.capacity = Number.POSITIVE_INFINITY;
    hub.drained();
    await stepUntil(() => behind.ended !== undefined);
    apply(revisionOf(1_001, 1));
    await stepUntil(() => sink.deliveries.length === 2);
    expect([sink.keys, sink.ended]).toEqual([["/1/0", "/1001/0"], undefined]);
    expect([behind.keys, behind.ended?.[0]]).toEqual([[], "COMPACTED"]);
  });

  it("a watch removed during catch-up receives no further events", async () => {
    const { history, hub, apply } = hubOf();
    history.changes.push(...revisionOf(1, 1));
    const sink = new Sink();
    const watch = hub.add(everything, 1, sink);
    // The client may lose its permission during a long catch-up.
    const told = vi.spyOn(sink, "events").mockImplementation(() => hub.remove(watch));
    await stepUntil(() => watch.removed);
    apply(revisionOf(2, 1));
    expect(told).toHaveBeenCalledTimes(1);
  });

  it("a watch catches up on large changes in small batches", async () => {
    const { history, hub } = hubOf();
    for (let revision = 1; revision <= 200; revision++) history.changes.push(...revisionOf(revision, 1));
    const sink = new Sink();
    sink.capacity = 1;
    hub.add(everything, 1, sink);
    await turns();
    expect(history.fetched.reduce((sum, count) => sum + count, 0)).toBeLessThanOrEqual(16);
    sink.capacity = Number.POSITIVE_INFINITY;
    hub.drained();
    await stepUntil(() => sink.deliveries.at(-1)?.revision === 200);
    expect(sink.keys).toEqual(history.changes.map(({ key }) => key));
    expectBounded(sink);
  });
});

it("a watch receives changes during catch-up even if each fetch exhausts the iteration's budget", async () => {
  const { history, hub } = hubOf();
  // The first fetch uses the whole byte budget of one iteration.
  const large = new Uint8Array(bounds.watchCatchUpBytesMax / 16);
  for (let revision = 1; revision <= 160; revision++) history.changes.push(change(revision, "/k", large));
  const sink = new Sink();
  sink.capacity = 1;
  hub.add(everything, 1, sink);
  await stepUntil(() => sink.blocked);
  expect(history.fetched).toEqual([16, 16]);
});
