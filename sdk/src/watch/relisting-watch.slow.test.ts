import { describe, expect, it, vi } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import type { RealStore } from "../../test-support/real-store.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../test-support/scripted-node.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import { bounds } from "../bounds.ts";
import type { Quorate } from "../client/quorate.ts";
import { op } from "../kv/op.ts";
import type { Watch, WatchEvent, WatchOptions } from "./watch-event.ts";

steadyClock();

const { startStore, startNode, open } = scriptedCluster();

async function start(): Promise<{ store: RealStore; node: ScriptedNode; client: Quorate }> {
  const store = await startStore();
  const node = await startNode(store);
  return { store, node, client: await open(node) };
}

const relist = { recursive: true, onCompacted: "relist" } as const;

async function take(watch: Watch, count: number): Promise<[string, string, boolean][]> {
  const events: WatchEvent[] = [];
  while (events.length < count) {
    const next = await watch.next();
    if (next.done === true) break;
    events.push(next.value);
  }
  return events.map(({ kind, path, synthesized }) => [kind, path, synthesized]);
}

/** Disconnects all watches, makes the changes, and compacts them, so that the watches miss them. */
async function missing(node: ScriptedNode, change: () => Promise<unknown>): Promise<void> {
  node.watches.refusal = ErrorCode.UNAVAILABLE;
  node.watches.end(ErrorCode.UNAVAILABLE);
  await change();
  await node.store.compact();
  node.watches.refusal = undefined;
}

describe("a watch that relists", () => {
  it("a put-only relisting watch starts when created, not when first iterated", async () => {
    const { client } = await start();
    await client.put("/a/before", "1");
    await using watch = client.watch("/a", { ...relist, events: ["put"] });
    await new Promise((resolve) => setTimeout(resolve, 50));
    await client.put("/a/1", "1");
    expect(await take(watch, 1)).toEqual([["put", "/a/1", false]]);
  });

  it.each<[string, WatchOptions]>([
    ["initial entries", { initial: true }],
    ["now on", {}],
    ["a revision", { fromRevision: 4 }],
    [
      "a revision, with what was known",
      { fromRevision: 4, knownPaths: ["/a/kept", "/a/gone", "/a/changed"] },
    ],
  ])(
    "a relisting watch from %s delivers missed changes as a diff, then continues",
    async (_name, options) => {
      const { node, client } = await start();
      await client.put("/a/kept", "1");
      await client.put("/a/gone", "1");
      await client.put("/a/changed", "1");
      await using watch = client.watch("/a", { ...relist, ...options });
      if (options.initial === true) expect(await take(watch, 3)).toHaveLength(3);
      const first = take(watch, 1);
      await eventually(() => node.watches.creates.length > 0);
      await client.put("/a/seen", "1");
      expect(await first).toEqual([["put", "/a/seen", false]]);
      await missing(node, async () => {
        await client.put("/a/changed", "2");
        await client.delete("/a/gone");
        await client.put("/a/new", "1");
        await client.put("/a/passing", "1");
        await client.delete("/a/passing");
        await client.put("/b", "elsewhere");
      });
      expect(await take(watch, 3)).toEqual([
        ["put", "/a/changed", true],
        ["put", "/a/new", true],
        ["delete", "/a/gone", true],
      ]);
      await client.put("/a/kept", "2");
      await client.delete("/a/seen");
      expect(await take(watch, 2)).toEqual([
        ["put", "/a/kept", false],
        ["delete", "/a/seen", false],
      ]);
      expect(watch.revision).toBe(node.store.revision);
    },
  );

  it("a watch with a compacted start delivers changed keys, and deletes for missing known paths", async () => {
    const { store, client } = await start();
    await client.put("/a/old", "1");
    await client.put("/a/gone", "1");
    await client.put("/a/new", "1");
    await client.delete("/a/gone");
    await store.compact();
    await using plain = client.watch("/a", { ...relist, fromRevision: 3 });
    expect(await take(plain, 1)).toEqual([["put", "/a/new", true]]);
    await using knowing = client.watch("/a", {
      ...relist,
      fromRevision: 3,
      knownPaths: ["/a/old", "/a/gone"],
    });
    expect(await take(knowing, 2)).toEqual([
      ["put", "/a/new", true],
      ["delete", "/a/gone", true],
    ]);
  });

  it("a relist delivers only the requested event kinds", async () => {
    const { node, client } = await start();
    await client.put("/a/gone", "1");
    await using puts = client.watch("/a", { ...relist, events: ["put"], fromRevision: 2 });
    await using deletes = client.watch("/a", { ...relist, events: ["delete"], fromRevision: 2 });
    const [put, deleted] = [take(puts, 1), take(deletes, 1)];
    await eventually(() => node.watches.creates.length >= 2);
    await missing(node, async () => {
      await client.put("/a/new", "1");
      await client.delete("/a/gone");
    });
    expect(await put).toEqual([["put", "/a/new", true]]);
    expect(await deleted).toEqual([["delete", "/a/gone", true]]);
  });

  it("a watch for deletes has passed a revision with its last delete, although puts follow in it", async () => {
    const { client } = await start();
    for (const path of ["/a/1", "/a/2"]) await client.put(path, "");
    const then = [op.delete("/a/1"), op.put("/a/3", ""), op.delete("/a/2"), op.put("/a/4", "")];
    const { revision } = await client.txn({ then });
    await using watch = client.watch("/a", { ...relist, events: ["delete"], fromRevision: revision });
    expect(await take(watch, 1)).toEqual([["delete", "/a/1", false]]);
    expect(watch.revision).toBe(revision - 1);
    expect(await take(watch, 1)).toEqual([["delete", "/a/2", false]]);
    expect(watch.revision).toBe(revision);
  });

  it("a relist restarts its read after compaction, without duplicates", async () => {
    const { store, client } = await start();
    const count = bounds.listPageNodes + 1;
    await Promise.all(Array.from({ length: count }, (_, i) => store.put(`/a/${String(i).padStart(5, "0")}`)));
    await store.compact();
    await using watch = client.watch("/a", { ...relist, fromRevision: 1, knownPaths: [] });
    expect(await take(watch, 1)).toHaveLength(1);
    await client.put("/b", "1");
    await store.compact();
    const rest = await take(watch, count - 1);
    const expected = Array.from({ length: count - 1 }, (_, i) => `/a/${String(i + 1).padStart(5, "0")}`);
    expect(rest.map(([, path]) => path)).toEqual(expected);
  });

  it("relisting also works for a single key", async () => {
    const { node, client } = await start();
    await client.put("/a", "1");
    await using watch = client.watch("/a", { onCompacted: "relist", initial: true });
    expect(await take(watch, 1)).toEqual([["put", "/a", false]]);
    const and = async (change: Promise<unknown>): Promise<void> => {
      await change;
      await client.put("/b", "compacted up to here");
    };
    await missing(node, () => and(client.put("/a", "2")));
    expect(await take(watch, 1)).toEqual([["put", "/a", true]]);
    await missing(node, () => and(client.delete("/a")));
    expect(await take(watch, 1)).toEqual([["delete", "/a", true]]);
  });

  it("a relisting watch fails with a typed error when its known keys exceed the memory limit", async () => {
    const { client } = await start();
    vi.spyOn(bounds, "watchKnownBytesMax", "get").mockReturnValue(1_000);
    await Promise.all(Array.from({ length: 10 }, (_, i) => client.put(`/a/${i}`, "1")));
    const watch = client.watch("/a", { ...relist, initial: true });
    await expect(take(watch, 10)).rejects.toMatchObject({
      code: "TOO_LARGE",
      message: expect.stringContaining("watchKnownBytesMax"),
    });
  });

  it("a relisting watch ends cleanly on return, throws Cancelled on abort, and rejects conflicting options", async () => {
    const { client } = await start();
    const left = client.watch("/a", relist);
    const done = left.next();
    await left.return();
    expect(await done).toEqual({ done: true, value: undefined });
    const abort = new AbortController();
    const aborted = client.watch("/a", { ...relist, signal: abort.signal }).next();
    const fails = expect(aborted).rejects.toMatchObject({ code: "CANCELLED" });
    abort.abort();
    await fails;
    expect(() => client.watch("/a", { ...relist, knownPaths: [] })).toThrow(/knownPaths/);
  });
});
