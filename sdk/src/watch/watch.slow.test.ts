import { status } from "@grpc/grpc-js";
import { describe, expect, it, vi } from "vitest";
import { ErrorCode, EventKind } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import type { RealStore } from "../../test-support/real-store.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../test-support/scripted-node.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import { bounds } from "../bounds.ts";
import type { Quorate } from "../client/quorate.ts";
import { Cancelled, InvalidArgument } from "../errors/quorate-error.ts";
import type { Watch, WatchEvent } from "./watch-event.ts";
import { WatchStream } from "./watch-stream.ts";

steadyClock();

const { startStore, startNode, open } = scriptedCluster();

async function cluster(
  size: number,
): Promise<{ store: RealStore; members: ScriptedNode[]; client: Quorate }> {
  const store = await startStore();
  const members = await Promise.all(Array.from({ length: size }, () => startNode(store)));
  return { store, members, client: await open(members.map((node) => node.endpoint)) };
}

async function take(watch: Watch, count: number): Promise<WatchEvent[]> {
  const events: WatchEvent[] = [];
  while (events.length < count) {
    const next = await watch.next();
    if (next.done === true) break;
    events.push(next.value);
  }
  return events;
}

describe("a watch", () => {
  it("gets a new stream after the previous stream was rejected", async () => {
    const node = await startNode();
    const client = await open(node);
    node.watches.rejection = ErrorCode.UNAUTHENTICATED;
    await expect(client.watch("/a").next()).rejects.toMatchObject({ code: "UNAUTHENTICATED" });
    node.watches.rejection = undefined;
    const send = vi.spyOn(WatchStream.prototype, "send");
    await using _watch = client.watch("/a");
    // On the ended stream, the watch would start only after the health check had given up on a healthy node.
    expect(send).not.toHaveBeenCalled();
    await eventually(() => node.watches.count === 1);
  });

  it("delivers the changes of a subtree in order", async () => {
    const { client } = await cluster(1);
    await using watch = client.watch("/a", { recursive: true, fromRevision: 1 });
    await client.put("/a/1", "x");
    await client.put("/b", "y");
    await client.delete("/a/1");
    const events = await take(watch, 2);
    expect(events.map(({ kind, path, revision }) => [kind, path, revision])).toEqual([
      ["put", "/a/1", 1],
      ["delete", "/a/1", 3],
    ]);
    expect(events[0]?.entry?.text()).toBe("x");
    expect(events[1]?.entry).toBeUndefined();
  });

  it("a watch marks the end of its initial entries, even if there are none", async () => {
    const { client } = await cluster(1);
    await client.put("/a/1", "x");
    const kinds = async (path: string): Promise<unknown[]> => {
      const options = { recursive: true, initial: true, progress: true } as const;
      const seen: unknown[] = [];
      for await (const event of client.watch(path, options)) {
        seen.push([event.kind, event.revision, event.initial]);
        if (event.kind === "progress") break;
      }
      return seen;
    };
    expect(await kinds("/a")).toEqual([
      ["put", 1, true],
      ["progress", 1, true],
    ]);
    expect(await kinds("/empty")).toEqual([["progress", 1, true]]);
  });

  it("opens additional streams when watches exceed the per-stream limit", async () => {
    vi.spyOn(bounds, "connectionWatchesMax", "get").mockReturnValue(2);
    const { client, members } = await cluster(1);
    const watches = Array.from({ length: 5 }, () => client.watch("/a", { fromRevision: 1 }));
    await eventually(() => members[0]?.watches.creates.length === 5);
    expect(members[0]?.watches.streams).toBe(3);
    await client.put("/a", "1");
    for (const watch of watches) expect((await take(watch, 1))[0]?.revision).toBe(1);
    // The slot of an ended watch is reused.
    await watches[0]?.return();
    watches.push(client.watch("/a", { fromRevision: 1 }));
    await eventually(() => members[0]?.watches.creates.length === 6);
    expect(members[0]?.watches.streams).toBe(3);
    await Promise.all(watches.map((watch) => watch.return()));
  });

  it("keeps an idle watch stream briefly for reuse, but closes it at once without a session", async () => {
    const idle = vi.spyOn(bounds, "idleWatchStreamMs", "get").mockReturnValue(3_600_000);
    const { client, members } = await cluster(1);
    const [node] = members;
    if (node === undefined) throw new Error("there is no node");
    const plain = await open(node, { session: false });
    const watchOnce = async (by: Quorate): Promise<void> => {
      await using watch = by.watch("/a", { fromRevision: 1 });
      expect(await take(watch, 1)).toHaveLength(1);
    };
    await client.put("/a", "1");
    await watchOnce(plain);
    await eventually(() => node.watches.streams === 0);
    await watchOnce(client);
    await watchOnce(client);
    expect(node.watches.opened).toBe(2);
    expect(node.watches.streams).toBe(1);
    idle.mockReturnValue(1);
    const brief = await open(node);
    await watchOnce(brief);
    await eventually(() => node.watches.opened === 3 && node.watches.streams === 1);
  });

  it("idle timers from earlier watches do not close an active watch's stream", async () => {
    const idleMs = 30;
    vi.spyOn(bounds, "idleWatchStreamMs", "get").mockReturnValue(idleMs);
    const { client } = await cluster(1);
    await client.put("/a", "1");
    const first = client.watch("/a", { fromRevision: 1 });
    expect(await take(first, 1)).toHaveLength(1);
    await first.return();
    await expect(client.watch("/a", { signal: AbortSignal.abort() }).next()).rejects.toThrow(Cancelled);
    await using watch = client.watch("/a", { fromRevision: 1 });
    expect(await take(watch, 1)).toHaveLength(1);
    await new Promise((resolve) => setTimeout(resolve, 3 * idleMs));
    await client.put("/a", "2");
    let delivered = false;
    const events = take(watch, 1).finally(() => {
      delivered = true;
    });
    await eventually(() => delivered);
    expect(await events).toHaveLength(1);
  });

  it("opens a new watch stream after the last one failed with a request or authentication error", async () => {
    const { client, members } = await cluster(1);
    const [node] = members;
    if (node === undefined) throw new Error("there is no node");
    await client.put("/a", "1");
    const before = client.watch("/a", { fromRevision: 1 });
    expect(await take(before, 1)).toHaveLength(1);
    const next = before.next();
    node.watches.breakStreams(status.INVALID_ARGUMENT);
    await expect(next).rejects.toThrow(InvalidArgument);
    await using after = client.watch("/a", { fromRevision: 1 });
    expect(await take(after, 1)).toHaveLength(1);
  });

  it("a watch resumes without duplicates or gaps when its stream breaks", async () => {
    const { client, members } = await cluster(2);
    await using watch = client.watch("/a", { recursive: true, fromRevision: 1 });
    const revisions: number[] = [];
    for (let i = 1; i <= 30; i++) {
      await client.put(`/a/${i}`, "x");
      if (i % 10 === 0) for (const node of members) node.watches.breakStreams();
      revisions.push(...(await take(watch, 1)).map((event) => event.revision));
    }
    expect(revisions).toEqual(Array.from({ length: 30 }, (_, i) => i + 1));
  });

  it("delivers the initial entries first, then every change after them", async () => {
    const { client } = await cluster(1);
    await client.put("/a/1", "1");
    await client.put("/a/2", "2");
    await using watch = client.watch("/a", { recursive: true, initial: true });
    expect((await take(watch, 2)).map(({ path, initial, revision }) => [path, initial, revision])).toEqual([
      ["/a/1", true, 2],
      ["/a/2", true, 2],
    ]);
    await client.put("/a/3", "3");
    expect(await take(watch, 1)).toMatchObject([{ path: "/a/3", initial: false, revision: 3 }]);
  });

  it("rereads an interrupted initial snapshot, and delivers it once", async () => {
    const { client, members } = await cluster(1);
    for (const path of ["/a/1", "/a/2", "/a/3"]) await client.put(path, "x");
    for (const node of members) {
      node.watches.initialPageEntries = 2;
      node.watches.breakInitialOnce = true;
    }
    await using watch = client.watch("/a", { recursive: true, initial: true });
    expect((await take(watch, 3)).map((event) => event.path)).toEqual(["/a/1", "/a/2", "/a/3"]);
    await client.put("/a/4", "x");
    expect((await take(watch, 1)).map((event) => event.path)).toEqual(["/a/4"]);
    expect(members[0]?.watches.creates.map((create) => create.initial)).toEqual([true, true]);
  });

  it("reassembles a revision that arrives in several replies", async () => {
    const { client, store, members } = await cluster(1);
    for (const node of members) node.watches.replyEvents = 2;
    await using watch = client.watch("/a", { recursive: true, fromRevision: 1 });
    const paths = ["/a/1", "/a/2", "/a/3", "/a/4", "/a/5"];
    await store.putAll(paths);
    await client.put("/a/6", "x");
    const events = await take(watch, 6);
    expect(events.map(({ path, revision }) => [path, revision])).toEqual([
      ...paths.map((path) => [path, 1]),
      ["/a/6", 2],
    ]);
  });

  it("refetches a partly received revision after the stream breaks, and delivers it once", async () => {
    const { client, store, members } = await cluster(2);
    await using watch = client.watch("/a", { recursive: true, fromRevision: 1 });
    await client.put("/a/0", "x");
    expect(await take(watch, 1)).toHaveLength(1);
    for (const node of members) {
      node.watches.replyEvents = 2;
      node.watches.breakPartsOnce = true;
    }
    const paths = ["/a/1", "/a/2", "/a/3"];
    await store.putAll(paths);
    await client.put("/a/4", "x");
    const events = await take(watch, 4);
    expect(events.map(({ path, revision }) => [path, revision])).toEqual([
      ...paths.map((path) => [path, 2]),
      ["/a/4", 3],
    ]);
    expect(members.some((node) => !node.watches.breakPartsOnce)).toBe(true);
  });

  it("a watch throws Compacted when its start revision is compacted", async () => {
    const { client, store } = await cluster(1);
    await client.put("/a", "1");
    await client.put("/a", "2");
    await store.compact(2);
    await expect(client.watch("/a", { fromRevision: 1 }).next()).rejects.toMatchObject({ code: "COMPACTED" });
    await using watch = client.watch("/a", { fromRevision: 2 });
    expect(await take(watch, 1)).toMatchObject([{ revision: 2 }]);
  });

  it("restarts a compacted initial snapshot a limited number of times", async () => {
    const { client, members } = await cluster(1);
    const [node] = members;
    if (node === undefined) throw new Error("no node");
    for (let i = 1; i <= 5; i++) await client.put(`/a/${i}`, "x");
    node.watches.initialPageEntries = 2;
    node.watches.compactInitial = 2;
    await using watch = client.watch("/a", { recursive: true, initial: true });
    const events = await take(watch, 5);
    expect(events.map(({ path, initial }) => [path, initial])).toEqual(
      [1, 2, 3, 4, 5].map((i) => [`/a/${i}`, true]),
    );
    expect(node.watches.creates).toHaveLength(3);
    node.watches.compactInitial = Number.POSITIVE_INFINITY;
    const overtaken = client.watch("/a", { recursive: true, initial: true });
    await expect(overtaken.next()).rejects.toMatchObject({ code: "COMPACTED" });
    expect(node.watches.creates).toHaveLength(3 + bounds.watchRelistAttemptsMax);
  });

  it("a watch waits for a node that has not reached its start revision", async () => {
    const { client } = await cluster(1);
    await using watch = client.watch("/a", { fromRevision: 3 });
    const events = take(watch, 1);
    for (const value of ["1", "2", "3"]) {
      await client.put("/a", value);
      await new Promise((resolve) => setTimeout(resolve, 30));
    }
    expect(await events).toMatchObject([{ revision: 3 }]);
  });

  it("a rejected watch is retried with backoff", async () => {
    const { client, members } = await cluster(1);
    const creates = members[0]?.watches.creates ?? [];
    const beganMs = performance.now();
    await using watch = client.watch("/a", { fromRevision: 3 });
    const next = watch.next();
    await eventually(() => creates.length === 5);
    // Each of the backoffs of 50, 100, 200 and 400 ms lasts at least half that long.
    expect(performance.now() - beganMs).toBeGreaterThan(370);
    for (const value of ["1", "2", "3"]) await client.put("/a", value);
    expect(await next).toMatchObject({ value: { revision: 3 } });
  });

  it.each([ErrorCode.UNAVAILABLE, ErrorCode.CANCELLED])(
    "a watch resumes when the server ends it with code %i",
    async (code) => {
      const { client, members } = await cluster(1);
      await using watch = client.watch("/a", { fromRevision: 1 });
      await client.put("/a", "1");
      await take(watch, 1);
      for (const node of members) node.watches.end(code);
      await client.put("/a", "2");
      expect(await take(watch, 1)).toMatchObject([{ revision: 2 }]);
    },
  );

  it("an unserved watch delivers its buffered events, then fails with NoQuorum after its timeout", async () => {
    const { client, members } = await cluster(2);
    await using patient = client.watch("/a", { fromRevision: 1 });
    const watch = client.watch("/a", { fromRevision: 1, unservedTimeoutMs: 200 });
    await client.put("/a", "1");
    await eventually(() => members.some((node) => node.watches.creates.length >= 2));
    for (const node of members) node.watches.refusal = ErrorCode.NO_QUORUM;
    for (const node of members) node.watches.end(ErrorCode.NO_QUORUM);
    expect(await take(watch, 1)).toMatchObject([{ revision: 1 }]);
    await expect(watch.next()).rejects.toMatchObject({ code: "NO_QUORUM" });
    for (const node of members) node.watches.refusal = undefined;
    await client.put("/a", "2");
    expect(await take(patient, 2)).toMatchObject([{ revision: 1 }, { revision: 2 }]);
    expect(() => client.watch("/a", { unservedTimeoutMs: 0 })).toThrow(/unservedTimeoutMs/);
  });

  it("a watch moves to a recovered node instead of retrying nodes without a quorum", async () => {
    const { client, members } = await cluster(3);
    const [gone, ...cutOff] = members;
    if (gone === undefined) throw new Error("no node");
    for (const node of cutOff) node.watches.refusal = ErrorCode.NO_QUORUM;
    gone.stop();
    await using watch = client.watch("/a", { fromRevision: 1 });
    await eventually(() => cutOff.reduce((sum, node) => sum + node.watches.creates.length, 0) >= 8);
    await client.put("/a", "1");
    await gone.start();
    expect(await take(watch, 1)).toMatchObject([{ revision: 1 }]);
    expect(gone.watches.creates).toHaveLength(1);
  });

  it("a watch delivers only the requested event kinds", async () => {
    const { client, members } = await cluster(1);
    await using puts = client.watch("/a", { fromRevision: 1, events: ["put"] });
    await using deletes = client.watch("/a", { fromRevision: 1, events: ["delete"] });
    await client.put("/a", "1");
    await client.delete("/a");
    await client.put("/a", "2");
    await client.delete("/a");
    expect((await take(puts, 2)).map(({ kind, revision }) => [kind, revision])).toEqual([
      ["put", 1],
      ["put", 3],
    ]);
    expect((await take(deletes, 2)).map(({ kind, revision }) => [kind, revision])).toEqual([
      ["delete", 2],
      ["delete", 4],
    ]);
    expect(members[0]?.watches.creates.map(({ exclude }) => exclude)).toEqual([
      [EventKind.DELETE],
      [EventKind.PUT],
    ]);
    expect(() => client.watch("/a", { events: [] })).toThrow(/events/);
  });

  it.each(["fail", "relist"] as const)(
    "a delete-only watch delivers no initial entries (onCompacted: %s)",
    async (onCompacted) => {
      const { client } = await cluster(1);
      await client.put("/a", "1");
      await using deletes = client.watch("/a", { initial: true, events: ["delete"], onCompacted });
      const taken = take(deletes, 1);
      await eventually(() => deletes.revision === 1);
      await client.put("/a", "2");
      await client.delete("/a");
      expect(await taken).toMatchObject([{ kind: "delete", revision: 3 }]);
    },
  );

  it("a watch reports its consumed revision, and delivers progress notifications on request", async () => {
    const { client, store, members } = await cluster(1);
    const watch = client.watch("/a", { fromRevision: 1, progress: true });
    await using silent = client.watch("/a", { fromRevision: 1 });
    // The server reports progress as soon as a watch has caught up.
    expect((await watch.next()).value).toEqual({ kind: "progress", revision: 0, initial: false });
    await eventually(() => members[0]?.watches.creates.length === 2);
    for (const path of ["/a", "/a", "/b"]) await store.put(path);
    await eventually(() => members[0]?.watches.eventsSent === 4);
    expect(silent.revision).toBe(0);
    for (const node of members) for (let i = 0; i < 3; i++) node.watches.markProgress();
    expect(watch.revision).toBe(0);
    expect((await watch.next()).value).toMatchObject({ kind: "put", revision: 1 });
    expect(watch.revision).toBe(1);
    expect((await watch.next()).value).toMatchObject({ kind: "put", revision: 2 });
    expect((await watch.next()).value).toEqual({ kind: "progress", revision: 3, initial: false });
    expect(watch.revision).toBe(3);
    expect(await take(silent, 2)).toMatchObject([{ revision: 1 }, { revision: 2 }]);
    await watch.return();
  });

  it.each(["fail", "relist"] as const)(
    "a watch's revision excludes unconsumed events after the loop exits (onCompacted: %s)",
    async (onCompacted) => {
      const { client, store, members } = await cluster(1);
      const watch = client.watch("/a", { fromRevision: 1, onCompacted });
      const first = take(watch, 1);
      await eventually(() => members[0]?.watches.creates.length === 1);
      await using later = client.watch("/a", { fromRevision: 1 });
      await eventually(() => members[0]?.watches.creates.length === 2);
      for (let i = 0; i < 3; i++) await store.put("/a");
      expect(await first).toMatchObject([{ revision: 1 }]);
      // This watch started later on the same stream, so the other has received these events too.
      expect(await take(later, 3)).toHaveLength(3);
      await watch.return();
      expect(watch.revision).toBe(1);
      await watch.return();
      expect(watch.revision).toBe(1);
    },
  );

  it("a watch's revision does not advance past an unconsumed progress notification", async () => {
    const { client, store, members } = await cluster(1);
    await using watch = client.watch("/a", { fromRevision: 1, progress: true });
    await using second = client.watch("/a", { fromRevision: 1 });
    await eventually(() => members[0]?.watches.creates.length === 2);
    await store.put("/b");
    members[0]?.watches.markProgress();
    await store.put("/a");
    await store.put("/a");
    // This watch started later on the same stream, so the other has received these events too.
    expect(await take(second, 2)).toHaveLength(2);
    expect(watch.revision).toBe(1);
    expect((await watch.next()).value).toEqual({ kind: "progress", revision: 1, initial: false });
    expect(watch.revision).toBe(1);
  });

  it("pauses a watch on the server when its consumer lags, and loses no events", async () => {
    vi.spyOn(bounds, "watchBufferEventsMax", "get").mockReturnValue(1_000);
    const { client, store, members } = await cluster(1);
    await using lagging = client.watch("/a", { recursive: true, fromRevision: 1 });
    const count = bounds.watchBufferEventsMax + 500;
    await Promise.all(Array.from({ length: count }, (_, i) => store.put(`/a/${i}`)));
    await eventually(() => (members[0]?.watches.creates.length ?? 0) === 1);
    await using quick = client.watch("/b", { fromRevision: 1 });
    await client.put("/b", "1");
    expect(await take(quick, 1)).toHaveLength(1);
    const events = await take(lagging, count);
    expect(events.map((event) => event.revision)).toEqual(Array.from({ length: count }, (_, i) => i + 1));
    expect(members[0]?.watches.creates.length).toBeGreaterThan(2);
  });

  it("also pauses a watch when its buffered bytes exceed the limit", async () => {
    vi.spyOn(bounds, "watchBufferBytesMax", "get").mockReturnValue(2_000);
    const { client, store, members } = await cluster(1);
    await using lagging = client.watch("/a", { recursive: true, fromRevision: 1 });
    for (let i = 0; i < 20; i++) await store.put(`/a/${i}`, "x".repeat(500));
    await eventually(() => (members[0]?.watches.creates.length ?? 0) === 1);
    await using quick = client.watch("/b", { fromRevision: 1 });
    await client.put("/b", "1");
    expect(await take(quick, 1)).toHaveLength(1);
    const events = await take(lagging, 20);
    expect(events.map(({ revision }) => revision)).toEqual(Array.from({ length: 20 }, (_, i) => i + 1));
    expect(members[0]?.watches.creates.length).toBeGreaterThan(2);
  });

  it("a watch fails with TOO_LARGE when its initial entries exceed the size limit", async () => {
    vi.spyOn(bounds, "watchInitialBytesMax", "get").mockReturnValue(2_000);
    const { client, store } = await cluster(1);
    for (let i = 0; i < 3; i++) await store.put(`/a/${i}`, "x".repeat(300));
    await using watch = client.watch("/a", { recursive: true, initial: true });
    expect(await take(watch, 3)).toHaveLength(3);
    await store.put("/a/3", "x".repeat(300));
    const large = client.watch("/a", { recursive: true, initial: true });
    await expect(large.next()).rejects.toMatchObject({ code: "TOO_LARGE" });
  });

  it("a watch fails with TOO_LARGE when a multi-part revision exceeds the size limit", async () => {
    vi.spyOn(bounds, "watchRevisionBytesMax", "get").mockReturnValue(1_000);
    const { client, store, members } = await cluster(1);
    for (const node of members) node.watches.replyEvents = 1;
    await using watch = client.watch("/a", { recursive: true, fromRevision: 1 });
    await store.putAll(["/a/1", "/a/2", "/a/3"]);
    expect(await take(watch, 3)).toHaveLength(3);
    await store.putAll(["/a/1", "/a/2", "/a/3", "/a/4", "/a/5"]);
    await expect(watch.next()).rejects.toMatchObject({ code: "TOO_LARGE" });
  });

  it("a watch throws Cancelled on abort and Closed on client close, and ends cleanly on return", async () => {
    const { client } = await cluster(1);
    const abort = new AbortController();
    const aborted = client.watch("/a", { signal: abort.signal }).next();
    const closed = client.watch("/a").next();
    const left = client.watch("/a");
    const done = left.next();
    const fails = Promise.all([
      expect(aborted).rejects.toMatchObject({ code: "CANCELLED" }),
      expect(closed).rejects.toMatchObject({ code: "CLOSED" }),
    ]);
    abort.abort();
    await left.return();
    expect(await done).toEqual({ done: true, value: undefined });
    await client.close();
    await fails;
  });
});
