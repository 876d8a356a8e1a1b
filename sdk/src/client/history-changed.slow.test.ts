import { beforeEach, describe, expect, it, vi } from "vitest";
import type { Operation } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import { expectWarnings } from "../../../test/warnings.ts";
import type { RealStore } from "../../test-support/real-store.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../test-support/scripted-node.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import { HistoryChanged, type MutationId, OutcomeUnknown } from "../errors/quorate-error.ts";
import type { ConnectOptions, StateChange } from "../options/options.ts";
import type { Watch, WatchEvent } from "../watch/watch-event.ts";
import { connect } from "./connect.ts";
import type { Quorate } from "./quorate.ts";

steadyClock();

const { startStore, startNode, open: openAt } = scriptedCluster();

const [a, b] = ["aaaaaaaaaaaaaaaa", "bbbbbbbbbbbbbbbb"];

let nodes: ScriptedNode[];

beforeEach(async () => {
  const store = await startStore(a);
  nodes = await Promise.all([1, 2, 3].map(() => startNode(store)));
});

function open(options: ConnectOptions = {}, served: readonly ScriptedNode[] = nodes): Promise<Quorate> {
  return openAt(
    served.map(({ endpoint }) => endpoint),
    options,
  );
}

/** Wipes all nodes and forms a new cluster at the same endpoints. */
async function formAnew(historyId = b, store?: RealStore): Promise<void> {
  for (const node of nodes) node.stop();
  const anew = store ?? (await startStore());
  nodes = await Promise.all(nodes.map(({ port }) => startNode(anew, { historyId, port })));
}

function only(): ScriptedNode {
  const [node] = nodes;
  if (node === undefined) throw new Error("no node");
  return node;
}

const isPut = ({ operation }: Operation): boolean => operation.case === "put";

describe("a client without a session", () => {
  it("binds to the history ID of its first response, and fails calls after the ID changes", async () => {
    const client = await open({ session: false });
    expect(client.historyId).toBeUndefined();
    await client.put("/a", "1");
    expect(client.historyId).toBe(a);
    await formAnew();
    const read = { consistency: "serializable", minRevision: 1 } as const;
    await expect(client.get("/a", read)).rejects.toBeInstanceOf(HistoryChanged);
    await expect(client.list("/", { after: "/a" })).rejects.toMatchObject({ code: "HISTORY_CHANGED" });
    await expect(client.put("/a", "2")).rejects.toMatchObject({ outcome: "did-not-happen" });
    expect(only().store.applied).toEqual([]);
    expect(client.historyId).toBe(a);
  });

  it("skips an endpoint that has a different history ID", async () => {
    const client = await open({ session: false });
    await client.put("/a", "1");
    only().historyId = b;
    for (let i = 0; i < 6; i += 1) expect((await client.get("/a"))?.text()).toBe("1");
  });

  it("a client configured with a history ID rejects a cluster with another one", async () => {
    const same = await open({ session: false, history: a });
    expect(await same.get("/a")).toBeUndefined();
    const other = await open({ session: false, history: b });
    await expect(other.get("/a")).rejects.toBeInstanceOf(HistoryChanged);
    await expect(connect(only().endpoint, { history: "yesterday" })).rejects.toMatchObject({
      code: "INVALID_ARGUMENT",
    });
  });

  it("a read at a revision fails unless the given history ID matches", async () => {
    const first = await open({ session: false });
    await expect(first.get("/a", { revision: 1, history: b })).rejects.toBeInstanceOf(HistoryChanged);
    // The wrong history ID passed to one call must not affect later calls.
    await first.put("/a", "1");
    expect((await first.get("/a", { history: a }))?.text()).toBe("1");
    await expect(first.get("/a", { history: b })).rejects.toBeInstanceOf(HistoryChanged);
  });

  it("rejects responses from nodes that no longer report a history ID", async () => {
    const client = await open({ session: false });
    await client.put("/a", "1");
    await formAnew("");
    await expect(client.get("/a")).rejects.toBeInstanceOf(HistoryChanged);
    // These nodes ignore the requested history ID, so the write may have been applied.
    await expect(client.put("/a", "2")).rejects.toBeInstanceOf(OutcomeUnknown);
  });

  it("still returns the status of a node with a different history ID", async () => {
    const client = await open({ session: false });
    await client.put("/a", "1");
    only().historyId = b;
    expect((await client.status(only().endpoint)).historyId).toBe(b);
  });
});

describe("a session", () => {
  it("reports HistoryChanged rather than SessionExpired when the cluster is replaced", async () => {
    const states: StateChange[] = [];
    const client = await open({ onStateChange: (state) => states.push(state) });
    expect(client.historyId).toBe(a);
    for (const node of nodes) {
      node.onOperation = (operation) => ({ kind: isPut(operation) ? "ignore" : "serve" });
    }
    const sent = client.put("/a", "1").catch((error: unknown) => error);
    await eventually(() => nodes.some(({ operations }) => operations.some(isPut)));
    // The new cluster has another session with the same ID, which the client must not resume.
    const store = await startStore();
    await store.createSession(10_000, client.sessionId);
    await formAnew(b, store);
    const unknown = await sent;
    if (!(unknown instanceof OutcomeUnknown)) throw unknown;
    expect(unknown.cause).toBeInstanceOf(HistoryChanged);
    const mutation = { sessionId: client.sessionId, sequence: expect.any(Number), history: a };
    expect(unknown.mutation).toMatchObject(mutation);
    expect(states).toEqual(["connected", "suspended", "expired"]);
    expect(client.sessionSignal.reason).toBeInstanceOf(HistoryChanged);
    await expect(client.put("/a", "2")).rejects.toBeInstanceOf(HistoryChanged);
    await expect(client.get("/a")).rejects.toBeInstanceOf(HistoryChanged);
    expect(store.applied).toEqual([]);
  });

  it("resumes the session on the one remaining node with its history ID", async () => {
    const client = await open();
    const { sessionId } = client;
    for (const node of nodes.slice(1)) node.historyId = b;
    for (const node of nodes) node.breakSessions();
    await client.put("/a", "1");
    expect([client.sessionId, client.state]).toEqual([sessionId, "connected"]);
  });

  it("ends the session after its TTL if all remaining nodes have another history ID", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const client = await open({ sessionTtlMs: 1_000 });
    const [down, ...others] = nodes;
    down?.stop();
    for (const node of others) node.historyId = b;
    for (const node of others) node.breakSessions();
    await eventually(() => client.state === "expired");
    expect(client.sessionSignal.reason).toBeInstanceOf(HistoryChanged);
    // The call fails immediately, since no new session will follow.
    await expect(client.get("/a", { timeoutMs: 60_000 })).rejects.toBeInstanceOf(HistoryChanged);
  });

  it("responses from a different cluster neither renew nor end a session whose own node is unresponsive", async () => {
    const client = await open({ sessionTtlMs: 1_500 });
    const own = nodes.find(({ sessionStreams }) => sessionStreams > 0);
    if (own === undefined) throw new Error("no node has the session");
    const strangers = nodes.filter((node) => node !== own);
    for (const node of strangers) node.historyId = b;
    const before = strangers.flatMap(({ keepAlives }) => keepAlives).length;
    let welcome = (): void => undefined;
    own.welcomeAfter = new Promise((resolve) => {
      welcome = resolve;
    });
    own.onOperation = () => ({ kind: "ignore" });
    await eventually(() => client.sessionSignal.aborted);
    expect(strangers.flatMap(({ keepAlives }) => keepAlives)).toHaveLength(before);
    // Its own node still exists, so the client knows only that the session may have expired.
    expect(client.sessionSignal.reason).toMatchObject({
      message: expect.stringContaining("may have expired"),
    });
    own.onOperation = () => ({ kind: "serve" });
    welcome();
    await client.put("/a", "1");
    expect(client.state).toBe("connected");
  });

  it("opens a new session when the client's own cluster returns", async () => {
    const client = await open({ onStateChange: () => undefined });
    await formAnew();
    await eventually(() => client.state === "expired");
    await expect(client.get("/a")).rejects.toBeInstanceOf(HistoryChanged);
    await formAnew(a);
    await eventually(() => client.state === "connected");
    expect(await client.get("/a")).toBeUndefined();
  });

  it("a history change ends the client's leases along with its session", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const client = await open();
    const lease = await client.lease(3_000);
    await formAnew();
    await eventually(() => lease.signal.aborted);
    expect(lease.signal.reason).toBeInstanceOf(HistoryChanged);
    await expect(client.keepLeaseAlive(lease.id)).rejects.toBeInstanceOf(HistoryChanged);
    expect(nodes.flatMap(({ keepAlives }) => keepAlives)).toEqual([]);
  });

  it("does not open a session on a cluster with an unexpected history ID", async () => {
    await expect(open({ history: b })).rejects.toBeInstanceOf(HistoryChanged);
  });
});

describe("a watch", () => {
  /** Consumes the watch until it fails, and returns the error. */
  async function endOf(watch: Watch, seen: WatchEvent[] = []): Promise<unknown> {
    try {
      for await (const event of watch) seen.push(event);
    } catch (error) {
      return error;
    }
    return undefined;
  }

  for (const onCompacted of ["fail", "relist"] as const) {
    it(`a watch ends on a history change without delivering events of the new history (${onCompacted})`, async () => {
      const client = await open({ session: false });
      await client.put("/a/1", "old");
      const seen: WatchEvent[] = [];
      const options = { recursive: true, onCompacted } as const;
      const ends = [1, 2, 3].map(() => endOf(client.watch("/a", options), seen));
      await eventually(() => nodes.some(({ watches }) => watches.creates.length === 3));
      await client.put("/a/2", "old");
      await eventually(() => seen.length === 3);
      await formAnew();
      const other = await open({ session: false });
      for (let i = 0; i < 9; i += 1) await other.put(`/a/${i}`, "new");
      for (const end of await Promise.all(ends)) expect(end).toBeInstanceOf(HistoryChanged);
      expect(seen.map(({ path, entry }) => [path, entry?.text()])).toEqual(Array(3).fill(["/a/2", "old"]));
    });
  }

  it("a watch resumes on the remaining node with its history ID", async () => {
    const client = await open({ session: false });
    await client.put("/a", "1");
    const watch = client.watch("/a", { fromRevision: 1 });
    expect((await watch.next()).value).toMatchObject({ revision: 1 });
    expect([watch.revision, watch.history]).toEqual([1, a]);
    for (const node of nodes.slice(1)) node.historyId = b;
    for (const node of nodes) node.watches.breakStreams();
    await client.put("/a", "2");
    expect((await watch.next()).value).toMatchObject({ revision: 2 });
    await watch.return();
  });

  it("a watch without a timeout ends after 30 seconds of reaching only a node with another history ID", async () => {
    const client = await open({ session: false });
    await client.put("/a", "1");
    const watch = client.watch("/a", { fromRevision: 1, unservedTimeoutMs: Number.POSITIVE_INFINITY });
    expect((await watch.next()).value).toMatchObject({ revision: 1 });
    let ended = false;
    const end = endOf(watch).finally(() => {
      ended = true;
    });
    for (const node of nodes) node.stop();
    for (let i = 0; i < 120; i += 1) await vi.advanceTimersByTimeAsync(1_000);
    expect(ended).toBe(false);

    const stranger = await startNode(undefined, { historyId: b, port: only().port });
    const strangeAtMs = performance.now();
    await eventually(() => stranger.watches.creates.length > 0);
    while (!ended) await vi.advanceTimersByTimeAsync(1_000);
    expect(performance.now() - strangeAtMs).toBeGreaterThanOrEqual(30_000);
    expect(await end).toBeInstanceOf(HistoryChanged);
  });

  it("a watch never starts from a bookmark with another history ID", async () => {
    const client = await open({ session: false });
    // Try once before the client knows its history ID, and once after.
    for (let i = 0; i < 2; i += 1) {
      const end = await endOf(client.watch("/a", { fromRevision: 1, history: b }));
      expect(end).toBeInstanceOf(HistoryChanged);
      await client.put("/a", "1");
    }
    const watch = client.watch("/a", { fromRevision: 1, history: a });
    expect((await watch.next()).value).toMatchObject({ revision: 1 });
    await watch.return();
  });
});

it("does not query the outcome of a mutation from another history, whose ID may be reused", async () => {
  expectWarnings("QUORATE_SESSION_EXPIRED");
  const first = await open({ requestTimeoutMs: 200 });
  for (const node of nodes) node.onOperation = () => ({ kind: "apply-silently" });
  const unknown = await first.put("/a", "1").catch((error: unknown) => error);
  if (!(unknown instanceof OutcomeUnknown) || unknown.mutation === undefined) throw unknown;
  const { mutation } = unknown;
  const kept: MutationId = JSON.parse(JSON.stringify(mutation));
  expect((await first.outcome(kept)).kind).toBe("applied");
  await formAnew();
  const other = await open();
  expect(other.historyId).toBe(b);
  await expect(other.outcome({ ...kept, sessionId: other.sessionId })).rejects.toBeInstanceOf(HistoryChanged);
  const unbound = await open({ session: false });
  await expect(unbound.outcome(kept)).rejects.toBeInstanceOf(HistoryChanged);
  await eventually(() => first.state === "expired");
});
