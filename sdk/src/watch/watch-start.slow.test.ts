import { afterEach, describe, expect, it, vi } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { WatchStarts } from "../connection/watch-starts.ts";
import { compare } from "../kv/compare.ts";
import { KvClient } from "../kv/kv-client.ts";
import { op } from "../kv/op.ts";

const { startNode, open } = scriptedCluster();

afterEach(() => vi.restoreAllMocks());

const loseResponsesToPuts = ({ operation }) => ({
  kind: operation.case === "put" ? "apply-silently" : "serve",
});

/** A client whose watches reach the server only after `release`. The key /k/old has been written last. */
async function slowWatches(options = {}) {
  const node = await startNode();
  const client = await open(node, options);
  await node.store.put("/k/old");
  const { promise, resolve: release } = Promise.withResolvers<void>();
  node.watches.createsAfter = promise;
  // A relisting watch starts with a list.
  const { list } = KvClient.prototype;
  vi.spyOn(KvClient.prototype, "list").mockImplementation(async function (path, listOptions) {
    if (path === "/k") await promise;
    return list.call(this, path, listOptions);
  });
  return { node, store: node.store, client, release };
}

/** Returns all events so far. A last put, made once the watch is running, marks their end. */
async function delivered(watch, store) {
  await eventually(() => watch.revision !== undefined);
  await store.put("/k/end");
  const events = [];
  for await (const { kind, path } of watch) {
    if (path === "/k/end") break;
    events.push(`${kind} ${path}`);
  }
  return events;
}

describe.each(["fail", "relist"])("a watch that is slow to start, with onCompacted: %s", (onCompacted) => {
  const options = { recursive: true, onCompacted };

  it.each([true, false])("delivers the reply to a request, with session: %s", async (session) => {
    const { store, client, release } = await slowWatches({ session });
    const watch = client.watch("/k", options);
    await client.put("/request", "");
    await store.put("/k/reply");
    await client.put("/k/own", "");
    release();
    expect(await delivered(watch, store)).toEqual(["put /k/reply", "put /k/own"]);
  });

  it.each([
    ["a delete", (client) => client.delete("/k/old"), ["delete /k/old"]],
    ["a transaction", (client) => client.txn({ then: [op.put("/k/new", "")] }), ["put /k/new"]],
    ["a recipe", (client) => client.transact((tx) => tx.put("/k/new", "")), ["put /k/new"]],
    ["a delete of nothing", (client) => client.delete("/k/missing"), []],
    [
      "a transaction that changes nothing",
      (client) => client.txn({ compares: [compare.modRevision("/x").equals(9)], then: [op.put("/x", "")] }),
      [],
    ],
  ])("starts exactly at %s", async (_, write, events) => {
    const { store, client, release } = await slowWatches();
    const watch = client.watch("/k", options);
    await write(client);
    await store.put("/k/reply");
    release();
    expect(await delivered(watch, store)).toEqual([...events, "put /k/reply"]);
  });

  it("delivers a put if it wants only puts", async () => {
    const { store, client, release } = await slowWatches();
    const watch = client.watch("/k", { ...options, events: ["put"] });
    await client.put("/k/own", "");
    release();
    expect(await delivered(watch, store)).toEqual(["put /k/own"]);
  });

  it("delivers the deletes of a revocation", async () => {
    const { store, client, release } = await slowWatches();
    const { id } = await client.grantLease(60_000);
    await client.put("/k/leased", "", { lease: id });
    const watch = client.watch("/k", options);
    await client.revokeLease(id);
    release();
    expect(await delivered(watch, store)).toEqual(["delete /k/leased"]);
  });

  it("waits for the response to a write that was applied before it was created", async () => {
    const { node, store, client, release } = await slowWatches();
    const responses = Promise.withResolvers<void>();
    node.answersAfter = responses.promise;
    const watch = client.watch("/k", options);
    const put = client.put("/k/own", "");
    await eventually(() => store.entries.has("/k/own"));
    release();
    if (onCompacted === "fail") await eventually(() => node.watches.creates.length === 1);
    await store.put("/k/later");
    responses.resolve();
    await put;
    expect(await delivered(watch, store)).toEqual(["put /k/own", "put /k/later"]);
  });

  it("delivers nothing older because of a rejected write", async () => {
    const { node, store, client, release } = await slowWatches();
    node.onOperation = ({ operation }) =>
      operation.case === "put" ? { kind: "answer", code: ErrorCode.PERMISSION_DENIED } : { kind: "serve" };
    const watch = client.watch("/k", options);
    await expect(client.put("/k/own", "")).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
    release();
    expect(await delivered(watch, store)).toEqual([]);
  });

  it.each([true, false])(
    "delivers no old change after an unknown outcome, with session: %s",
    async (session) => {
      const { node, store, client, release } = await slowWatches({ session });
      await client.put("/k/completed", "");
      await store.put("/k/unseen");
      node.onOperation = loseResponsesToPuts;
      const watch = client.watch("/k", options);
      const stop = new AbortController();
      const put = client.put("/k/own", "", { signal: stop.signal }).catch((error) => error);
      await eventually(() => store.entries.has("/k/own"));
      stop.abort();
      expect(await put).toMatchObject({ code: "OUTCOME_UNKNOWN" });
      release();
      expect(await delivered(watch, store)).toEqual([]);
    },
  );

  it("stops following writes once it has ended", async () => {
    const { client } = await slowWatches();
    const noteWrite = vi.spyOn(WatchStarts.prototype, "noteWrite");
    await client.watch("/k", options).return();
    await client.put("/k/own", "");
    expect(noteWrite).not.toHaveBeenCalled();
  });

  it("stops following writes once it has started", async () => {
    const { client, release } = await slowWatches();
    const noteWrite = vi.spyOn(WatchStarts.prototype, "noteWrite");
    await using watch = client.watch("/k", options);
    release();
    await eventually(() => watch.revision !== undefined);
    await client.put("/k/own", "");
    expect(noteWrite).not.toHaveBeenCalled();
  });
});

describe("a watch that is slow to start", () => {
  it("fails instead of skipping a write that has been compacted", async () => {
    const { store, client, release } = await slowWatches();
    const watch = client.watch("/k/own");
    await client.put("/k/own", "");
    await store.put("/other");
    await store.compact();
    release();
    await expect(watch.next()).rejects.toMatchObject({ code: "COMPACTED" });
  });

  it("is not moved back by a write that began before it", async () => {
    const { store, client, release } = await slowWatches();
    const first = client.watch("/k", { recursive: true });
    const put = client.put("/k/between", "");
    const second = client.watch("/k", { recursive: true });
    await Promise.all([put, client.put("/k/own", "")]);
    release();
    expect(await delivered(second, store)).toEqual(["put /k/own"]);
    expect(await delivered(first, store)).toEqual(["put /k/between", "put /k/own"]);
  });

  it("ends when the client closes while it waits for a write", async () => {
    const { node, client, release } = await slowWatches({ session: false });
    node.onOperation = () => ({ kind: "ignore" });
    const next = client.watch("/k").next();
    next.catch(() => undefined);
    client.put("/k", "", { timeoutMs: 600_000 }).catch(() => undefined);
    release();
    await eventually(() => node.watches.creates.length === 1 && node.watches.count === 0);
    await client.close();
    await expect(next).rejects.toMatchObject({ code: "CLOSED" });
  });
});
