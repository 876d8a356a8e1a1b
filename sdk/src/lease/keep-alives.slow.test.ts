import { createServer, type Server, type Socket } from "node:net";
import { afterEach, describe, expect, it, vi } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import { unusedPort } from "../../../test/free-ports.ts";
import { expectWarnings } from "../../../test/warnings.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../test-support/scripted-node.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import { Connections } from "../connection/connections.ts";
import * as channels from "../endpoints/channel.ts";
import { EndpointPool } from "../endpoints/endpoint-pool.ts";
import { HistoryBinding } from "../endpoints/history-binding.ts";
import { HistoryChanged } from "../errors/quorate-error.ts";
import { KeepAlives } from "./keep-alives.ts";
import { keepLeaseAlive } from "./lease-calls.ts";
import { LeaseKeeper } from "./lease-keeper.ts";

steadyClock();

const { startStore, startNode, open } = scriptedCluster();
const ends: (() => void)[] = [];

afterEach(() => {
  for (const end of ends.splice(0)) end();
});

/** A server that accepts connections but never responds. */
async function silent(): Promise<{ endpoint: string; connections: () => number }> {
  const sockets: Socket[] = [];
  const server: Server = createServer((socket) => sockets.push(socket));
  const port = await unusedPort();
  await new Promise<void>((resolve) => server.listen(port, "127.0.0.1", resolve));
  ends.push(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return { endpoint: `127.0.0.1:${port}`, connections: () => sockets.length };
}

/** The endpoints are tried in their order. */
function keepAlives(endpoints: string[], history?: string): KeepAlives {
  const connections = new Connections(
    new EndpointPool(endpoints, () => 0, true, new HistoryBinding(history)),
  );
  const made = new KeepAlives(connections, { baseMs: 5, maxMs: 20 });
  ends.push(
    () => made.close(),
    () => connections.close(),
  );
  return made;
}

const isKeepAlive = (name: string | undefined): boolean => name === "keepAlive";

describe("a keepalive", () => {
  it("a keepalive fails over from a silent node, which is then tried last", async () => {
    const store = await startStore();
    const [hung, other] = [await startNode(store), await startNode(store)];
    hung.onOperation = ({ operation }) => ({ kind: isKeepAlive(operation.case) ? "ignore" : "serve" });
    const id = await store.createSession(9_000);
    const sent = keepAlives([hung.endpoint, other.endpoint]);
    const startedAtMs = performance.now();
    const renewal = await sent.renew(id, { timeoutMs: 60_000, hedgeDelayMs: 500 });
    expect(renewal.ttlMs).toBe(9_000);
    // The TTL counts from when the successful call was sent, not from the first attempt.
    expect(renewal.sentAtMs - startedAtMs).toBeGreaterThan(450);
    expect(hung.keepAlives).toHaveLength(1);
    await sent.renew(id, { timeoutMs: 60_000, hedgeDelayMs: 500 });
    expect(hung.keepAlives).toHaveLength(1);
    expect(other.keepAlives).toHaveLength(2);
  });

  it.each([0, 1])(
    "a keepalive eventually leaves a node that goes silent after %i rejections",
    async (count) => {
      const own = await startNode();
      const other = await startNode(own.store);
      own.onOperation = () =>
        own.keepAlives.length <= count ? { kind: "answer", code: ErrorCode.NO_QUORUM } : { kind: "ignore" };
      const id = await own.store.createSession(9_000);
      const sent = keepAlives([own.endpoint, other.endpoint]);
      const renewal = sent.renew(id, { timeoutMs: 10_000, hedgeDelayMs: 300 });
      await expect(renewal).resolves.toMatchObject({ ttlMs: 9_000 });
    },
  );

  it("keeps a connection whose dial took longer than the hedge delay", async () => {
    const node = await startNode();
    const { channelReady } = channels;
    const dials = vi.spyOn(channels, "channelReady").mockImplementation(async (...given) => {
      await new Promise((resolve) => setTimeout(resolve, 900));
      return channelReady(...given);
    });
    node.onOperation = () => ({ kind: node.keepAlives.length === 2 ? "ignore" : "serve" });
    const id = await node.store.createSession(9_000);
    const sent = keepAlives([node.endpoint]);
    await sent.renew(id, { timeoutMs: 60_000, hedgeDelayMs: 600 });
    await new Promise((resolve) => setTimeout(resolve, 100));
    node.onOperation = () => ({ kind: "serve" });
    await sent.renew(id, { timeoutMs: 60_000, hedgeDelayMs: 60_000 });
    expect(dials).toHaveBeenCalledTimes(1);
  });

  it("batches concurrent keepalives: one call for a thousand leases", async () => {
    const node = await startNode();
    const ids = await Promise.all(Array.from({ length: 1_000 }, () => node.store.createSession(9_000)));
    const sent = keepAlives([node.endpoint]);
    const options = { timeoutMs: 60_000, hedgeDelayMs: 60_000 };
    const renewals = await Promise.all([...ids, 5_000_000].map((id) => sent.renew(id, options)));
    expect(renewals.map(({ ttlMs }) => ttlMs)).toEqual([...ids.map(() => 9_000), 0]);
    expect(node.keepAlives.length).toBeLessThanOrEqual(3);
  });

  it("runs only a few calls while its node is slow, but does not hold back a short lease", async () => {
    const node = await startNode();
    node.onOperation = () => ({ kind: "ignore" });
    const sent = keepAlives([node.endpoint]);
    const renewals = [];
    for (let count = 0; count < 30; count++) {
      renewals.push(
        sent.renew(await node.store.createSession(9_000), { timeoutMs: 60_000, hedgeDelayMs: 2_000 }),
      );
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    expect(node.keepAlives.length).toBeLessThanOrEqual(8);
    node.onOperation = () => ({ kind: "serve" });
    await sent.renew(await node.store.createSession(1_000), { timeoutMs: 600, hedgeDelayMs: 160 });
    expect((await Promise.all(renewals)).map(({ ttlMs }) => ttlMs)).toEqual(Array(30).fill(9_000));
  });

  it("a keepalive finds the only working node among hung, rejecting and unreachable ones", async () => {
    const store = await startStore();
    const [refusing, serving, gone] = [
      await startNode(store),
      await startNode(store),
      await startNode(store),
    ];
    refusing.onOperation = () => ({ kind: "answer", code: ErrorCode.NO_QUORUM });
    gone.stop();
    const id = await store.createSession(9_000);
    const [first, second] = [await silent(), await silent()];
    const sent = keepAlives([first, gone, refusing, second, serving].map(({ endpoint }) => endpoint));
    await sent.renew(id, { timeoutMs: 60_000, hedgeDelayMs: 100 });
    expect(serving.keepAlives).toHaveLength(1);
  });

  it("a keepalive limits how often it reconnects to a hung node, and fails at its deadline", async () => {
    const hung = await silent();
    const sent = keepAlives([hung.endpoint]);
    await expect(sent.renew(7, { timeoutMs: 3_000, hedgeDelayMs: 100 })).rejects.toMatchObject({
      code: expect.stringMatching(/DEADLINE_EXCEEDED|UNAVAILABLE/),
    });
    expect(hung.connections()).toBeGreaterThan(1);
    expect(hung.connections()).toBeLessThanOrEqual(4);
  });

  it("a keepalive succeeds on a new connection when the first one is dead", async () => {
    const store = await startStore();
    const node = await startNode(store);
    node.onOperation = () => ({ kind: node.keepAlives.length < 3 ? "ignore" : "serve" });
    const id = await store.createSession(9_000);
    const sent = keepAlives([node.endpoint]);
    expect((await sent.renew(id, { timeoutMs: 60_000, hedgeDelayMs: 100 })).ttlMs).toBe(9_000);
  });

  it("a keepalive fails immediately for another user's lease, or when no node authenticates the caller", async () => {
    const historyId = "a".repeat(16);
    const nodes = [await startNode(undefined, { historyId }), await startNode(undefined, { historyId })];
    const sent = keepAlives(
      nodes.map(({ endpoint }) => endpoint),
      historyId,
    );
    const patiently = { timeoutMs: 60_000, hedgeDelayMs: 60_000 };
    for (const [code, asked] of [
      ["PERMISSION_DENIED", 1],
      ["UNAUTHENTICATED", 2],
    ] as const) {
      for (const node of nodes) {
        node.keepAlives.length = 0;
        node.onOperation = () => ({ kind: "answer", code: ErrorCode[code] });
      }
      await expect(sent.renew(5, patiently)).rejects.toMatchObject({ code });
      expect(nodes.flatMap(({ keepAlives }) => keepAlives)).toHaveLength(asked);
    }
    nodes[1]?.stop();
    // An unreachable node might still accept the caller.
    await expect(sent.renew(5, { timeoutMs: 300, hedgeDelayMs: 50 })).rejects.toMatchObject({
      message: expect.stringContaining("gave up"),
    });
  });

  it("a keepalive reports a missing lease, and stops when aborted", async () => {
    const node = await startNode();
    const sent = keepAlives([node.endpoint]);
    expect((await sent.renew(5, { timeoutMs: 60_000, hedgeDelayMs: 60_000 })).ttlMs).toBe(0);
    node.onOperation = () => ({ kind: "ignore" });
    const abort = new AbortController();
    const aborted = sent.renew(5, { timeoutMs: 60_000, hedgeDelayMs: 60_000, signal: abort.signal });
    await eventually(() => node.keepAlives.length > 1);
    abort.abort();
    await expect(aborted).rejects.toMatchObject({ code: "CANCELLED" });
  });
});

describe("keepalives and history IDs", () => {
  const [a, b] = ["aaaaaaaaaaaaaaaa", "bbbbbbbbbbbbbbbb"];
  const patiently = { timeoutMs: 60_000, hedgeDelayMs: 60_000 };

  /**
   * Starts a node with this history ID ("" for a version without IDs), and one lease with the given TTL and a fixed ID.
   */
  async function nodeOf(history: string, ttlMs: number): Promise<{ node: ScriptedNode; id: number }> {
    const store = await startStore();
    const node = await startNode(store);
    node.historyId = history;
    return { node, id: await store.createSession(ttlMs, 6_000_000_000_000_000) };
  }

  it("a keepalive skips a node with another history ID without renewing anything there", async () => {
    const [stranger, own] = [await nodeOf(b, 1_000), await nodeOf(a, 9_000)];
    expect(stranger.id).toBe(own.id);
    const { endpoint } = stranger.node;
    const sent = keepAlives([endpoint, own.node.endpoint], a);
    expect((await sent.renew(own.id, patiently)).ttlMs).toBe(9_000);
    expect([stranger.node.keepAlives.length, own.node.keepAlives.length]).toEqual([0, 1]);
  });

  it("a keepalive ignores responses from a node without history IDs", async () => {
    const [unknowing, own] = [await nodeOf("", 1_000), await nodeOf(a, 9_000)];
    const { endpoint } = unknowing.node;
    const sent = keepAlives([endpoint, own.node.endpoint], a);
    expect((await sent.renew(own.id, patiently)).ttlMs).toBe(9_000);
    expect(unknowing.node.keepAlives).toHaveLength(1);
  });

  it("a client without a history ID adopts the one in a keepalive response", async () => {
    const own = await nodeOf(a, 9_000);
    const sent = keepAlives([own.node.endpoint]);
    await sent.renew(own.id, patiently);
    own.node.historyId = b;
    await expect(keepLeaseAlive(sent, own.id, patiently)).rejects.toBeInstanceOf(HistoryChanged);
    expect(own.node.keepAlives).toHaveLength(1);
  });

  it("a lease ends with HistoryChanged when all nodes have another history ID", async () => {
    const strangers = [await nodeOf(b, 9_000), await nodeOf(b, 9_000), await nodeOf("", 9_000)];
    const sent = keepAlives(
      strangers.map(({ node }) => node.endpoint),
      a,
    );
    const changed = await new Promise<HistoryChanged | undefined>((onGone) => {
      const keeper = new LeaseKeeper({
        renewer: sent,
        leaseId: 1,
        ttlMs: 60_000,
        sentAtMs: performance.now(),
        onGone,
        onLapse: () => undefined,
      });
      ends.push(() => keeper.stop());
      keeper.renew();
    });
    expect(changed).toBeInstanceOf(HistoryChanged);
  });

  it("a keepalive retries while an unreachable node may have its history ID, then reports the mismatch", async () => {
    const [stranger, down] = [await nodeOf(b, 9_000), await nodeOf(a, 9_000)];
    down.node.stop();
    const sent = keepAlives([stranger.node.endpoint, down.node.endpoint], a);
    const lastError = await new Promise((onLapse) => {
      const keeper = new LeaseKeeper({
        renewer: sent,
        leaseId: 1,
        ttlMs: 600,
        sentAtMs: performance.now(),
        onLapse,
        onGone: () => onLapse("gone"),
      });
      ends.push(() => keeper.stop());
    });
    expect(lastError).toBeInstanceOf(HistoryChanged);
    const short = { timeoutMs: 300, hedgeDelayMs: 50 };
    await expect(sent.renew(1, short)).rejects.toBeInstanceOf(HistoryChanged);
  });
});

describe("a session", () => {
  it("a session survives a stalled stream, because keepalives never queue behind operations", async () => {
    const node = await startNode();
    // Drop everything that is sent on the stream.
    node.onOperation = ({ operation }) => ({ kind: isKeepAlive(operation.case) ? "serve" : "ignore" });
    const client = await open(node.endpoint, { sessionTtlMs: 4_000 });
    const waiting = Promise.allSettled(
      Array.from({ length: 300 }, () => client.put("/a", new Uint8Array(10_000), { timeoutMs: 60_000 })),
    );
    await eventually(() => node.keepAlives.length >= 4);
    expect(client.sessionSignal.aborted).toBe(false);
    expect(node.operations.some(({ operation }) => isKeepAlive(operation.case))).toBe(false);
    await client.close();
    await waiting;
  });

  it("a session leaves a hung node long before its connection is detected as dead", async () => {
    const store = await startStore();
    const [hung, other] = [await startNode(store), await startNode(store)];
    const client = await open([hung.endpoint, other.endpoint], { sessionTtlMs: 1_500, followLeader: false });
    const at = hung.sessionStreams === 1 ? hung : other;
    at.onOperation = () => ({ kind: "ignore" });
    at.refuseHello = ErrorCode.UNAVAILABLE;
    const before = client.sessionId;
    await client.put("/a", "1", { timeoutMs: 60_000 });
    expect(client.sessionId).toBe(before);
    expect((at === hung ? other : hung).sessionStreams).toBe(1);
    expect(client.sessionSignal.aborted).toBe(false);
  });

  it("a session ends at the first response that reports its expiry", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const client = await open(node.endpoint, { sessionTtlMs: 60_000 });
    await node.store.endLease(client.sessionId);
    await expect(client.put("/a", "1")).rejects.toMatchObject({ code: "SESSION_EXPIRED" });
    expect(client.state).toBe("expired");
    expect(client.sessionSignal.aborted).toBe(true);
  });
});
