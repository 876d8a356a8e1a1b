import { describe, expect, it } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../../test/eventually.ts";
import { collectWarnings } from "../../../../test/warnings.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import { Cancelled, Closed, DeadlineExceeded, HistoryChanged, TooLarge } from "../../errors/quorate-error.ts";
import { op } from "../../kv/op.ts";
import type { Cache } from "./cache.ts";
import type { CacheUpdate } from "./cache-update.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

/** The cache's values by path. */
function contents(cache: Cache): Record<string, string> {
  return Object.fromEntries(
    cache
      .entries()
      .map((entry) => [entry.path, entry.text()] as const)
      .sort(),
  );
}

/** Records the cache's future updates, each as a map from changed paths to new values. */
function updatesOf(cache: Cache): Record<string, string | undefined>[] {
  const seen: Record<string, string | undefined>[] = [];
  cache.onChange(({ changes }) => {
    seen.push(Object.fromEntries(changes.map(({ path, entry }) => [path, entry?.text()])));
  });
  return seen;
}

function nextUpdate(cache: Cache): Promise<CacheUpdate> {
  return new Promise((resolve) => cache.onChange(resolve));
}

describe("a cache", () => {
  it("the cache returns the same frozen entries to all callers", async () => {
    const client = await open(await startNode());
    await client.put("/a/1", "one");
    const entry = (await client.cache("/a")).get("/a/1");
    expect(() => Object.assign(Object(entry), { path: "/b" })).toThrow(TypeError);
  });

  it("the cache loads its subtree on open, even if empty, and follows changes", async () => {
    const client = await open(await startNode());
    await client.put("/a", "own");
    await client.put("/a/1", "1");
    await client.put("/b", "elsewhere");
    await using cache = await client.cache("/a");
    await using empty = await client.cache("/none");
    expect([contents(cache), cache.revision, cache.size]).toEqual([{ "/a": "own", "/a/1": "1" }, 3, 2]);
    expect([empty.size, empty.revision]).toEqual([0, 3]);
    await client.put("/a/2", "2");
    const { revision } = await client.delete("/a/1");
    await cache.reach(revision);
    expect(contents(cache)).toEqual({ "/a": "own", "/a/2": "2" });
    expect([cache.get("/a/2")?.modRevision, cache.get("/a/1"), cache.get("/b")]).toEqual([
      4,
      undefined,
      undefined,
    ]);
  });

  it("the cache reports a revision's changes together, with the previous entries", async () => {
    const node = await startNode();
    node.watches.replyEvents = 1;
    const client = await open(node);
    await client.put("/a/1", "old");
    await using cache = await client.cache("/a");
    const seen: unknown[] = [];
    cache.onChange(({ changes, revision }) => {
      seen.push([revision, changes.map(({ previous }) => previous?.text()), contents(cache)]);
    });
    const then = [op.put("/a/1", "new"), op.put("/a/2", "new"), op.put("/a/3", "new")];
    await cache.reach((await client.txn({ then })).revision);
    const all = { "/a/1": "new", "/a/2": "new", "/a/3": "new" };
    expect(seen).toEqual([[2, ["old", undefined, undefined], all]]);
  });

  it("the cache recovers from a temporary loss of permission", async () => {
    const node = await startNode();
    const client = await open(node);
    await using cache = await client.cache("/a");
    node.watches.refusal = ErrorCode.PERMISSION_DENIED;
    node.watches.end(ErrorCode.PERMISSION_DENIED);
    const { revision } = await client.put("/a/1", "1");
    await eventually(() => node.watches.creates.length > 2);
    node.watches.refusal = undefined;
    await cache.reach(revision);
    expect(contents(cache)).toEqual({ "/a/1": "1" });
  });

  it("a full cache accepts a transaction that replaces one entry with another", async () => {
    const client = await open(await startNode());
    await client.put("/a/1", "1");
    await using cache = await client.cache("/a", { entriesMax: 1 });
    const { revision } = await client.txn({ then: [op.put("/a/2", "2"), op.delete("/a/1")] });
    await cache.reach(revision);
    expect(contents(cache)).toEqual({ "/a/2": "2" });
  });

  it("skips cache listeners after an earlier listener closes the cache or unsubscribes them", async () => {
    const client = await open(await startNode());
    const cache = await client.cache("/a");
    const told: string[] = [];
    cache.onChange(() => {
      told.push("first");
      forget();
    });
    const forget = cache.onChange(() => told.push("taken back"));
    cache.onChange(() => {
      told.push("last");
      void cache.close();
    });
    cache.onChange(() => told.push(`too late, ${cache.size} entries`));
    await client.put("/a", "1");
    await eventually(() => cache.signal.aborted);
    await client.put("/b", "1");
    expect(told).toEqual(["first", "last"]);
  });

  it("the cache resumes without a gap after a broken stream, or an outage longer than its open timeout", async () => {
    const node = await startNode();
    const client = await open(node);
    await using cache = await client.cache("/a", { unservedTimeoutMs: 50 });
    const updates = updatesOf(cache);
    node.watches.breakStreams();
    await client.put("/a/1", "1");
    await cache.reach(1);
    node.watches.refusal = ErrorCode.NO_QUORUM;
    node.watches.end(ErrorCode.NO_QUORUM);
    await client.put("/a/2", "2");
    await expect(cache.reach(2, { timeoutMs: 400 })).rejects.toBeInstanceOf(DeadlineExceeded);
    expect(cache.silentMs).toBeGreaterThan(300);
    node.watches.refusal = undefined;
    await cache.reach(2);
    expect(updates).toEqual([{ "/a/1": "1" }, { "/a/2": "2" }]);
  });

  it("the cache switches atomically to a new snapshot when missed changes were compacted", async () => {
    const node = await startNode();
    const client = await open(node);
    for (const name of ["kept", "gone", "changed"]) await client.put(`/a/${name}`, "1");
    await using cache = await client.cache("/a");
    const updates = updatesOf(cache);
    node.watches.refusal = ErrorCode.UNAVAILABLE;
    node.watches.end(ErrorCode.UNAVAILABLE);
    await client.put("/a/changed", "2");
    await client.delete("/a/gone");
    await client.put("/a/new", "1");
    await client.put("/b", "elsewhere");
    await node.store.compact();
    node.watches.refusal = undefined;
    await cache.reach(node.store.revision);
    expect(updates).toEqual([{ "/a/gone": undefined, "/a/changed": "2", "/a/new": "1" }]);
    expect(contents(cache)).toEqual({ "/a/changed": "2", "/a/kept": "1", "/a/new": "1" });
  });

  it("the cache reloads after the history ID changes, and reports the new ID", async () => {
    const warnings = collectWarnings();
    const [old, later] = ["aaaaaaaaaaaaaaaa", "bbbbbbbbbbbbbbbb"];
    const node = await startNode(undefined, { historyId: old });
    const client = await open(node, { session: false });
    for (let i = 0; i < 9; i += 1) await client.put("/a/1", "old");
    const cache = await client.cache("/a");
    const behind = expect(cache.reach(100, { timeoutMs: 60_000 })).rejects.toBeInstanceOf(HistoryChanged);
    const updated = nextUpdate(cache);
    node.stop();
    const anew = await startNode(undefined, { historyId: later, continues: [old], port: node.port });
    await (await open(anew, { session: false })).put("/a/2", "new");
    expect(await updated).toMatchObject({ revision: 1, history: later });
    expect([contents(cache), cache.history]).toEqual([{ "/a/2": "new" }, later]);
    await behind;
    await expect(client.put("/a/3", "1")).rejects.toBeInstanceOf(HistoryChanged);
    expect(warnings.codes()).toEqual(["QUORATE_HISTORY_MOVED"]);
    await client.close();
    expect(() => cache.size).toThrow(Closed);
  });

  it("indexes cache entries by a key function", async () => {
    const client = await open(await startNode());
    await client.put("/a/1", '{"zone":"north","tags":["x","y"]}');
    await client.put("/a/2", "no JSON");
    await using cache = await client.cache("/a");
    const read = (value: unknown, name: string): unknown => Reflect.get(Object(value), name);
    const byZone = cache.index((entry) => read(entry.json(), "zone"));
    const byTag = cache.index((entry) => {
      const tags = read(entry.json(), "tags");
      return Array.isArray(tags) ? tags : undefined;
    });
    const paths = (found: readonly { readonly path: string }[]) => found.map(({ path }) => path).sort();
    expect([byZone.keys(), paths(byZone.get("north")), byZone.get("south")]).toEqual([
      ["north"],
      ["/a/1"],
      [],
    ]);
    await client.put("/a/2", '{"zone":"north","tags":["y"]}');
    await cache.reach(3);
    expect([paths(byZone.get("north")), paths(byTag.get("y"))]).toEqual([
      ["/a/1", "/a/2"],
      ["/a/1", "/a/2"],
    ]);
    await client.put("/a/1", '{"zone":"south"}');
    await client.delete("/a/2");
    await cache.reach(5);
    expect([byZone.keys(), paths(byZone.get("south")), byTag.keys()]).toEqual([["south"], ["/a/1"], []]);
  });

  it("the cache fails to open above its limits, and ends when the subtree outgrows them", async () => {
    const client = await open(await startNode());
    await client.put("/a/1", "1");
    await client.put("/a/2", "x".repeat(2_000));
    await expect(client.cache("/a", { entriesMax: 1 })).rejects.toThrow(/more than 1 entries \(entriesMax\)/);
    await expect(client.cache("/a", { bytesMax: 2_000 })).rejects.toBeInstanceOf(TooLarge);
    const cache = await client.cache("/a", { entriesMax: 2 });
    const ended = new Promise((resolve) => cache.signal.addEventListener("abort", resolve));
    // Overwriting an entry uses no additional space.
    await client.put("/a/1", "2");
    await cache.reach(3);
    await client.put("/a/3", "3");
    await ended;
    expect(() => cache.get("/a/1")).toThrow(TooLarge);
    await expect(cache.reach(9)).rejects.toBeInstanceOf(TooLarge);
  });

  it("the cache ends on abort, close or client close, and then serves no stale data", async () => {
    const node = await startNode();
    const client = await open(node);
    const stop = new AbortController();
    const aborted = await client.cache("/a", { signal: stop.signal });
    const closed = await client.cache("/a");
    const left = await client.cache("/a");
    const waiting = expect(aborted.reach(5)).rejects.toBeInstanceOf(Cancelled);
    stop.abort();
    await waiting;
    expect(() => aborted.entries()).toThrow(Cancelled);
    await closed.close();
    await closed.close();
    expect(() => closed.get("/a")).toThrow(Closed);
    await expect(client.cache("/a", { signal: stop.signal })).rejects.toBeInstanceOf(Cancelled);
    const ended = new Promise((resolve) => left.signal.addEventListener("abort", resolve));
    await client.close();
    await ended;
    expect(() => left.size).toThrow(Closed);
  });

  it("opening a cache times out if no node serves it", async () => {
    const node = await startNode();
    const client = await open(node);
    node.watches.refusal = ErrorCode.NO_QUORUM;
    await expect(client.cache("/a", { unservedTimeoutMs: 50 })).rejects.toMatchObject({ code: "NO_QUORUM" });
  });
});
