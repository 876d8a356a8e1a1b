import { expect, it } from "vitest";
import { bounds } from "../../bounds.ts";
import { type Change, finish } from "../../state-machine/index.ts";
import { nodeBounds } from "../bounds.ts";
import { nextTurn } from "../next-turn.ts";
import { stepUntil } from "./steps.test-support.ts";
import { WatchHub } from "./watch-hub.ts";

const SLICE = bounds.watchCatchUpChangesMax;

/** A hub on a history in memory that counts the changes read from it. */
function store() {
  const changes: Change[] = [];
  /** The position of each revision's first change. */
  const firsts = [0];
  const history = {
    isApplied: true,
    revision: 0,
    compactedRevision: 0,
    readCount: 0,
    changesFrom(revision: number, limit: number, seq: number): Change[] {
      if (revision < history.compactedRevision) throw new Error(`revision ${revision} was compacted`);
      const from = Math.max(firsts[revision] ?? changes.length, seq - 1);
      const found = changes.slice(from, from + limit);
      history.readCount += found.length;
      return found;
    },
    previousOf: () => undefined,
  };
  const hub = new WatchHub(history);
  const write = (keys: readonly string[]): void => {
    history.revision += 1;
    const { revision } = history;
    const first = changes.length;
    firsts.push(first);
    for (const key of keys)
      changes.push({ seq: changes.length + 1, revision, key, entry: undefined, previous: undefined });
    finish(hub.dispatch(changes.slice(first)));
  };
  const watch = (key: string, from: number) => {
    const spec = { key, recursive: true, previous: false, puts: true, deletes: true, progress: true };
    const sink = {
      blocked: false,
      isLive: false,
      ended: "",
      received: [] as number[],
      events: (sent: readonly Change[]) => sink.received.push(...sent.map(({ seq }) => seq)),
      progress: () => Object.assign(sink, { isLive: true }),
      end: (ended: string) => Object.assign(sink, { ended }),
      expected: () =>
        changes
          .filter((each) => each.revision >= from && `${each.key}/`.startsWith(`${key}/`))
          .map(({ seq }) => seq),
    };
    hub.add({ kind: "path", ...spec }, from, sink);
    return sink;
  };
  const fill = (revisions: number, keyOf: (at: number) => string): void => {
    for (let at = 0; at < revisions; at++) write([keyOf(at)]);
  };
  return { history, hub, write, watch, fill };
}

it("watches that resume from different revisions share the reading of the history", async () => {
  const { history, watch, fill } = store();
  fill(20_000, (at) => `/keys/${at % 2_000}`);
  const sinks = Array.from({ length: 2_000 }, (_, at) => watch(`/keys/${at}`, 20_000 - at * 10));
  await stepUntil(() => sinks.every(({ isLive }) => isLive));
  expect(history.readCount).toBeLessThan(4 * history.revision);
  for (const sink of sinks.filter((_, at) => at % 50 === 0)) expect(sink.received).toEqual(sink.expected());
});

it.each([
  [0, 50],
  [0, 4_000],
  [200, 4_000],
])("a watch %i revisions behind does not wait for watches that are %i behind", async (lag, backlog) => {
  const { history, watch, write } = store();
  for (let at = 0; at < backlog; at++)
    write(Array.from({ length: 20_000 / backlog }, (_, key) => `/a/${key}`));
  const fleet = Array.from({ length: 50 }, () => watch("/a", 1));
  await stepUntil(() => history.readCount > 0);
  write(["/lock"]);
  const current = watch("/lock", history.revision - lag);
  await stepUntil(() => current.isLive);
  expect(current.received).toEqual(current.expected());
  expect(Math.max(...fleet.map(({ received }) => received.length))).toBeLessThan(2 * SLICE);
  await stepUntil(() => fleet.every(({ isLive }) => isLive));
});

it("a watch that arrives behind a running scan misses nothing", async () => {
  const { history, watch, fill } = store();
  fill(10 * SLICE, () => "/a");
  const first = watch("/a", 1);
  await stepUntil(() => history.readCount > 2 * SLICE);
  const second = watch("/a", 2);
  await stepUntil(() => first.isLive && second.isLive);
  expect([first.received, second.received]).toEqual([first.expected(), second.expected()]);
});

it("a watch that arrives while a scan is within its first revision receives the whole revision", async () => {
  const { history, watch, write, fill } = store();
  write(Array.from({ length: 5 * SLICE }, (_, at) => `/a/${at}`));
  fill(2 * nodeBounds.watchRecentRevisions, () => "/b");
  const first = watch("/a", 1);
  await stepUntil(() => history.readCount > 0);
  const second = watch("/a", 1);
  await stepUntil(() => first.isLive && second.isLive);
  expect(second.received).toEqual(second.expected());
});

it("a compaction during a scan ends only the watches that still needed the revisions", async () => {
  const { history, watch, fill } = store();
  fill(20 * SLICE, () => "/a");
  const [early, late] = [watch("/a", 1), watch("/a", 10 * SLICE)];
  await stepUntil(() => early.received.length > 0);
  history.compactedRevision = 10 * SLICE;
  await stepUntil(() => late.isLive);
  expect([early.ended, late.ended]).toEqual(["COMPACTED", ""]);
  expect(early.received).toEqual(early.expected().slice(0, early.received.length));
  expect(late.received).toEqual(late.expected());
});

it("an idle watch survives the compaction of revisions that its scan has passed", async () => {
  const { history, watch, write, fill } = store();
  fill(20 * SLICE, () => "/other");
  write(["/a"]);
  const idle = watch("/a", 1);
  await stepUntil(() => history.readCount > 5 * SLICE);
  history.compactedRevision = 2 * SLICE;
  await stepUntil(() => idle.isLive || idle.ended !== "");
  expect(idle).toMatchObject({ ended: "", received: idle.expected() });
});

it("a watch that is slightly behind does not wait for a scan of the whole history", async () => {
  const { history, watch, fill } = store();
  fill(50 * SLICE, () => "/a");
  const old = watch("/b", 1);
  await stepUntil(() => history.readCount > 0);
  const recent = watch("/a", history.revision - 10);
  await stepUntil(() => recent.isLive);
  expect(old.isLive).toBe(false);
});

it("a scan skips the revisions that only a blocked watch needed", async () => {
  const { history, watch, fill } = store();
  fill(50 * SLICE, () => "/a");
  const [slow, fast] = [watch("/a", 1), watch("/a", 40 * SLICE)];
  await stepUntil(() => slow.received.length > 0);
  slow.blocked = true;
  await stepUntil(() => fast.isLive);
  expect(history.readCount).toBeLessThan(25 * SLICE);
});

it("thousands of watches of one key catch up while the key keeps changing", async () => {
  const { hub, watch, write, fill } = store();
  fill(20, () => "/a");
  const sinks = Array.from({ length: 3_000 }, () => watch("/a", 1));
  const [slow = watch("/a", 1)] = sinks;
  for (let turn = 0; !sinks.every(({ isLive }) => isLive); turn++) {
    expect(turn).toBeLessThan(2_000);
    slow.blocked = turn % 7 < 3;
    hub.drained();
    if (turn % 3 === 0) write(["/a"]);
    await nextTurn();
  }
  for (const sink of sinks.filter((_, at) => at % 500 === 1)) expect(sink.received).toEqual(sink.expected());
});
