import { promises as dns } from "node:dns";
import { createServer as createHttpServer } from "node:http";
import { describe, expect, it, vi } from "vitest";
import { ErrorCode, type Operation } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import { expectWarnings } from "../../../test/warnings.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { OperationVerdict, ScriptedNode } from "../../test-support/scripted-node.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import { bounds } from "../bounds.ts";
import { connect } from "../client/connect.ts";
import type { Quorate } from "../client/quorate.ts";
import { OutcomeUnknown } from "../errors/quorate-error.ts";
import type { StateChange } from "../options/options.ts";

steadyClock();

const { startStore, startNode, open } = scriptedCluster();

const serve: OperationVerdict = { kind: "serve" };
const isPut = (operation: Operation): boolean => operation.operation.case === "put";
const isKeepAlive = (operation: Operation): boolean => operation.operation.case === "keepAlive";
const puts = (node: ScriptedNode): Operation[] => node.operations.filter(isPut);

describe("the outcome of an abandoned mutation", () => {
  async function giveUp(client: Quorate, path: string): Promise<OutcomeUnknown> {
    const error = await client.put(path, "1", { timeoutMs: 100 }).then(
      () => undefined,
      (thrown: unknown) => thrown,
    );
    if (!(error instanceof OutcomeUnknown)) throw new Error(`expected OutcomeUnknown, got ${String(error)}`);
    return error;
  }

  it("outcome() returns an applied mutation's result once", async () => {
    const node = await startNode();
    node.onOperation = (operation) => (isPut(operation) ? { kind: "apply-silently" } : serve);
    const client = await open(node.endpoint);
    const { mutation } = await giveUp(client, "/a");
    if (mutation === undefined) throw new Error("no id");
    expect(JSON.parse(JSON.stringify(mutation))).toEqual({
      sessionId: client.sessionId,
      sequence: expect.any(Number),
      history: node.historyId,
      proof: expect.stringMatching(/^[0-9a-f]{64}$/),
    });
    expect(await client.outcome(mutation)).toEqual({
      kind: "applied",
      result: { kind: "put", path: "/a", revision: 1, previous: undefined },
    });
  });

  it("a mutation reported as not applied is never applied later, whichever client queried it", async () => {
    const node = await startNode();
    const late: Operation[] = [];
    node.onOperation = (operation) => {
      if (!isPut(operation)) return serve;
      late.push(operation);
      return { kind: "ignore" };
    };
    const client = await open(node.endpoint);
    const other = await open(node.endpoint, { session: false });
    const { mutation } = await giveUp(client, "/a");
    if (mutation === undefined) throw new Error("no id");
    expect(await other.outcome(mutation)).toEqual({ kind: "not-applied", refusal: undefined });
    await node.deliverLate(late);
    expect(node.store.applied).toEqual([]);
  });

  it("outcome() reports a mutation with an unreadable response as applied", async () => {
    const node = await startNode();
    const client = await open(node.endpoint);
    node.onOperation = (operation) => (isPut(operation) ? { kind: "apply-and-garble" } : serve);
    const unknown = await client.put("/a", "1").catch((thrown: unknown) => thrown);
    if (!(unknown instanceof OutcomeUnknown)) throw unknown;
    const { mutation } = unknown;
    if (mutation === undefined) throw new Error("the mutation has no id");
    expect(mutation).toMatchObject({
      sessionId: client.sessionId,
      sequence: Number(puts(node)[0]?.sequence),
    });
    // The servers must keep the result until it is queried.
    await client.get("/a");
    expect(node.requests.at(-1)?.lowestPending).toBe(BigInt(mutation.sequence));
    expect(await client.outcome(mutation)).toMatchObject({ kind: "applied", result: { kind: "put" } });
  });

  it("a mutation's outcome is forgotten once its session ends", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    node.onOperation = (operation) => (isPut(operation) ? { kind: "apply-silently" } : serve);
    const client = await open(node.endpoint);
    const { mutation } = await giveUp(client, "/a");
    if (mutation === undefined) throw new Error("no id");
    const { sessionId } = client;
    await node.store.endLease(sessionId);
    node.breakSessions();
    await eventually(() => client.sessionId !== sessionId);
    expect(await client.outcome(mutation)).toEqual({ kind: "forgotten" });
  });

  it("a mutation still succeeds if its sequence was queried before it was sent", async () => {
    const node = await startNode();
    const [client, other] = [await open(node.endpoint), await open(node.endpoint)];
    // Another client needs the proof in the ID of an abandoned mutation.
    node.onOperation = (operation) => (isPut(operation) ? { kind: "ignore" } : serve);
    const { mutation } = await giveUp(client, "/lost");
    node.onOperation = () => serve;
    for (let sequence = 1; sequence <= 20; sequence += 1) await other.outcome({ ...mutation, sequence });
    const revisions = [await client.put("/a", "1"), await client.put("/a", "2")].map((put) => put.revision);
    expect(revisions).toEqual([1, 2]);
    expect(node.store.applied).toEqual(["/a", "/a"]);
  });

  it("outcome() rejects a pending or unused sequence", async () => {
    const node = await startNode();
    node.onOperation = (operation) => (isPut(operation) ? { kind: "ignore" } : serve);
    const client = await open(node.endpoint);
    const waiting = client.put("/a", "1", { timeoutMs: 300 });
    const fails = expect(waiting).rejects.toBeInstanceOf(OutcomeUnknown);
    await eventually(() => puts(node).length === 1);
    const sequence = Number(puts(node)[0]?.sequence);
    for (const asked of [sequence, sequence + 1_000]) {
      await expect(client.outcome({ sessionId: client.sessionId, sequence: asked })).rejects.toMatchObject({
        code: "INVALID_ARGUMENT",
      });
    }
    await fails;
  });

  it("a mutation without a session has no ID for outcome queries", async () => {
    const node = await startNode();
    node.onOperation = () => ({ kind: "apply-silently" });
    const client = await open(node.endpoint, { session: false });
    expect((await giveUp(client, "/a")).mutation).toBeUndefined();
  });
});

describe("a session", () => {
  it("batches the operations of one event-loop iteration into one message", async () => {
    const node = await startNode();
    const client = await open(node.endpoint);
    const before = node.requests.length;
    await Promise.all(Array.from({ length: 100 }, (_, i) => client.put(`/k/${i}`, "v")));
    expect(node.requests.slice(before).map((request) => request.operations.length)).toEqual([100]);
    await Promise.all(Array.from({ length: 3_000 }, (_, i) => client.put(`/k/${i}`, "v")));
    const sizes = node.requests.slice(before + 1).map((request) => request.operations.length);
    expect(sizes.reduce((sum, size) => sum + size, 0)).toBe(3_000);
    expect(Math.max(...sizes)).toBe(bounds.batchOperationsMax);
  });

  it("sends the lowest pending sequence with each batch", async () => {
    const node = await startNode();
    let ignored: Operation | undefined;
    node.onOperation = (operation) => {
      if (!isPut(operation) || (ignored !== undefined && ignored !== operation)) return serve;
      ignored = operation;
      return { kind: "ignore" };
    };
    const client = await open(node.endpoint, { requestTimeoutMs: 300 });
    const lost = client.put("/a", "1");
    const refused = expect(lost).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN", outcome: "unknown" });
    // A write would wait for the lost one.
    await client.get("/b");
    expect(node.requests.at(-1)?.lowestPending).toBe(ignored?.sequence);
    // The abandoned mutation is in doubt, so its result must be retained until it is queried.
    await refused;
    await client.put("/c", "1");
    expect(node.requests.at(-1)?.lowestPending).toBe(ignored?.sequence);
    const { mutation } = await lost.catch((error: unknown) => error);
    expect(mutation).toMatchObject({ sessionId: client.sessionId, sequence: Number(ignored?.sequence) });
    expect(await client.outcome(mutation)).toEqual({ kind: "not-applied", refusal: undefined });
    await client.put("/d", "1");
    expect(node.requests.at(-1)?.lowestPending).toBeGreaterThan(ignored?.sequence ?? 0n);
  });

  it("sends unanswered mutations again under the same sequence after the stream broke, and they apply once", async () => {
    const node = await startNode();
    let broken = false;
    node.onOperation = (operation) => {
      if (!isPut(operation) || broken) return serve;
      setTimeout(() => {
        broken = true;
        node.breakSessions();
      }, 20);
      return { kind: "apply-silently" };
    };
    const client = await open(node.endpoint);
    const outcome = await client.put("/once", "1");
    expect(outcome).toMatchObject({ path: "/once", revision: 1 });
    expect(puts(node).map((operation) => operation.sequence)).toEqual([1n, 1n]);
    expect(node.store.applied).toEqual(["/once"]);
  });

  it("reports state changes in order and resumes the same session", async () => {
    const node = await startNode();
    const states: StateChange[] = [];
    const client = await open(node.endpoint, { onStateChange: (state) => states.push(state) });
    const { sessionId } = client;
    node.breakSessions();
    await eventually(() => states.length === 3);
    await client.put("/a", "1");
    expect(client.sessionId).toBe(sessionId);
    expect(client.sessionSignal.aborted).toBe(false);
    await client.close();
    expect(states).toEqual(["connected", "suspended", "resumed", "closed"]);
    expect(client.sessionSignal.aborted).toBe(true);
    expect(node.store.sessions.size).toBe(0);
    await expect(client.put("/a", "2")).rejects.toMatchObject({ code: "CLOSED", outcome: "did-not-happen" });
  });

  it("close() finishes pending operations and ends the session, even just after the stream broke", async () => {
    const node = await startNode();
    const client = await open(node.endpoint);
    node.breakSessions();
    const last = client.put("/last", "words");
    await client.close();
    await last;
    expect([node.store.sessions.size, node.store.applied]).toEqual([0, ["/last"]]);
  });

  it.each([
    ["unanswered writes", 1],
    ["more data than its stream accepts", 1_000_000],
  ])("close() ends the session despite a backlog of %s", async (_, bytes) => {
    const node = await startNode();
    const client = await open(node.endpoint, { requestTimeoutMs: 60_000 });
    node.onOperation = () => ({ kind: "ignore" });
    if (bytes > 1) node.pauseSessions();
    const puts = Promise.allSettled(
      Array.from({ length: 40 }, () => client.put("/a", new Uint8Array(bytes))),
    );
    await client.close();
    expect(node.store.sessions.size).toBe(0);
    expect(new Set((await puts).map(({ status }) => status))).toEqual(new Set(["rejected"]));
  });

  it("receives the response to a mutation that reached the server after the session expired", async () => {
    const node = await startNode();
    const client = await open(node.endpoint, { sessionTtlMs: 1_000, reopenSession: false });
    let answer = (): void => undefined;
    const after = new Promise<void>((resolve) => {
      answer = resolve;
    });
    node.onOperation = (operation) =>
      isPut(operation) ? { kind: "answer", code: ErrorCode.SESSION_EXPIRED, after } : serve;
    await node.store.endLease(client.sessionId);
    const late = client.put("/late", "1");
    // The client learns of the expiry from a keepalive, before the put's response arrives.
    await eventually(() => client.state === "expired");
    answer();
    await expect(late).rejects.toMatchObject({ code: "SESSION_EXPIRED", outcome: "did-not-happen" });
  });

  it("fails all operations with SESSION_EXPIRED once a server reports the expiry", async () => {
    const node = await startNode();
    const states: StateChange[] = [];
    const client = await open(node.endpoint, {
      reopenSession: false,
      onStateChange: (state) => states.push(state),
    });
    node.onOperation = (operation) => (isPut(operation) ? { kind: "ignore" } : serve);
    const sent = client.put("/a", "1");
    const sentFails = expect(sent).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN" });
    await eventually(() => puts(node).length === 1);
    await node.store.endLease(client.sessionId);
    node.breakSessions();
    await sentFails;
    expect(states).toEqual(["connected", "suspended", "expired"]);
    expect(client.sessionSignal.aborted).toBe(true);
    await expect(client.put("/b", "1")).rejects.toMatchObject({ code: "SESSION_EXPIRED" });
    await expect(client.get("/b")).rejects.toMatchObject({ code: "SESSION_EXPIRED" });
  });

  it("reports no expiry if the session's end arrives before the confirmation of close()", async () => {
    const node = await startNode();
    const states: StateChange[] = [];
    const client = await open(node.endpoint, {
      sessionTtlMs: 1_000,
      onStateChange: (state) => states.push(state),
    });
    node.pauseSessions();
    const closed = client.close();
    await node.store.endLease(client.sessionId);
    await closed;
    expect(states).not.toContain("expired");
    expect(states.at(-1)).toBe("closed");
  });

  it("signals a possible expiry by the local clock, and still resumes the session", async () => {
    const node = await startNode();
    const client = await open(node.endpoint, { sessionTtlMs: 1_000 });
    node.stop();
    await eventually(() => client.sessionSignal.aborted);
    expect(client.sessionSignal.reason).toMatchObject({ code: "SESSION_EXPIRED" });
    expect(client.state).toBe("suspended");
    await node.start();
    await client.put("/a", "1");
    expect(client.state).toBe("connected");
  });

  it("keeps an idle session alive using only its stream", async () => {
    const node = await startNode();
    const client = await open(node.endpoint, { sessionTtlMs: 1_000 });
    await eventually(() => node.operations.filter(isKeepAlive).length >= 6);
    expect(client.sessionSignal.aborted).toBe(false);
    expect(node.keepAlives).toHaveLength(0);
  });

  it("a session survives a stream that fails silently", async () => {
    const node = await startNode();
    const onStream = (operation: Operation): boolean => operation.sequence > 0n;
    node.onOperation = (operation) => (onStream(operation) ? { kind: "ignore" } : serve);
    const client = await open(node.endpoint, { sessionTtlMs: 1_000 });
    await eventually(() => node.requests.filter(({ hello }) => hello !== undefined).length > 6);
    expect(client.sessionSignal.aborted).toBe(false);
  });

  it("a session and a lease survive NO_QUORUM, because keepalives are retried within the TTL", async () => {
    const node = await startNode();
    const client = await open(node.endpoint, { sessionTtlMs: 1_000 });
    const lease = await client.lease(1_000);
    const asked = new Map<bigint | undefined, number>();
    const renewed = { session: 0, lease: 0 };
    node.onOperation = ({ operation }) => {
      if (operation.case !== "keepAlive") return serve;
      const [id] = operation.value.leaseIds;
      const times = (asked.get(id) ?? 0) + 1;
      asked.set(id, times);
      if (times % 3 !== 0) return { kind: "answer", code: ErrorCode.NO_QUORUM };
      renewed[id === BigInt(lease.id) ? "lease" : "session"] += 1;
      return serve;
    };
    // Wait until both the session and the lease have outlived a full TTL since the first rejection.
    await eventually(() => Math.min(renewed.session, renewed.lease) >= 4);
    expect([client.sessionSignal.aborted, lease.signal.aborted]).toEqual([false, false]);
    expect(client.state).toBe("connected");
  });

  it("a session resumes after NO_QUORUM rejections", async () => {
    const node = await startNode();
    const states: StateChange[] = [];
    const client = await open(node.endpoint, { onStateChange: (state) => states.push(state) });
    const hellos = (): number => node.requests.filter(({ hello }) => hello !== undefined).length;
    node.refuseHello = ErrorCode.NO_QUORUM;
    node.breakSessions();
    await eventually(() => hellos() >= 4);
    expect(states).toEqual(["connected", "suspended"]);
    node.refuseHello = undefined;
    await client.put("/a", "1");
    expect(states).toEqual(["connected", "suspended", "resumed"]);
    expect(node.store.sessions.has(client.sessionId)).toBe(true);
  });

  it("retries rejected operations until they succeed", async () => {
    const node = await startNode();
    let refusals = 3;
    node.onOperation = () => (refusals-- > 0 ? { kind: "answer", code: ErrorCode.NO_QUORUM } : serve);
    const client = await open(node.endpoint);
    await client.put("/a", "1");
    expect(new Set(puts(node).map((operation) => operation.sequence)).size).toBe(1);
    expect(puts(node)).toHaveLength(4);
  });

  it("reports a mutation as not applied at its deadline if every attempt was rejected", async () => {
    const node = await startNode();
    node.onOperation = () => ({ kind: "answer", code: ErrorCode.NO_QUORUM });
    const client = await open(node.endpoint, { requestTimeoutMs: 150 });
    await expect(client.put("/a", "1")).rejects.toMatchObject({
      code: "NO_QUORUM",
      outcome: "did-not-happen",
    });
    await expect(client.get("/a")).rejects.toMatchObject({ code: "NO_QUORUM" });
  });

  it("reports an unknown outcome when the server does", async () => {
    const node = await startNode();
    node.onOperation = () => ({ kind: "answer", code: ErrorCode.OUTCOME_UNKNOWN });
    const client = await open(node.endpoint, { requestTimeoutMs: 150 });
    await expect(client.put("/a", "1")).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN" });
  });

  it("cancels a call when its signal is aborted", async () => {
    const node = await startNode();
    node.onOperation = (operation) => (operation.operation.case === "keepAlive" ? serve : { kind: "ignore" });
    const client = await open(node.endpoint);
    const abort = new AbortController();
    const write = client.put("/a", "1", { signal: abort.signal });
    const read = client.get("/a", { signal: abort.signal });
    const fails = Promise.all([
      expect(write).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN" }),
      expect(read).rejects.toMatchObject({ code: "CANCELLED" }),
    ]);
    await eventually(() => node.operations.length === 2);
    abort.abort();
    await fails;
    await expect(client.put("/b", "1", { signal: abort.signal })).rejects.toMatchObject({
      code: "CANCELLED",
      outcome: "did-not-happen",
    });
    expect(puts(node)).toHaveLength(1);
  });

  it("moves to the leader that a server names, with the same session", async () => {
    const store = await startStore();
    const [first, second] = [await startNode(store), await startNode(store)];
    const client = await open(first.endpoint);
    first.announceLeader(second.endpoint);
    await eventually(() => second.sessionStreams === 1 && first.sessionStreams === 0);
    await client.put("/a", "1");
    expect(puts(second)).toHaveLength(1);
    expect(second.requests[0]?.hello?.sessionId).toBe(BigInt(client.sessionId));
  });

  it("stays on its node when the announced leader is unreachable", async () => {
    const node = await startNode();
    const gone = await startNode();
    gone.stop();
    const states: StateChange[] = [];
    const client = await open(node.endpoint, { onStateChange: (state) => states.push(state) });
    node.announceLeader(gone.endpoint);
    for (let i = 0; i < 20; i++) await client.put("/a", String(i));
    expect(states).toEqual(["connected"]);
    expect(puts(node)).toHaveLength(20);
  });

  it("leaves a node without a quorum for one that has it", async () => {
    const store = await startStore();
    const [minority, majority] = [await startNode(store), await startNode(store)];
    majority.refuseHello = ErrorCode.NO_QUORUM;
    const client = await open([minority.endpoint, majority.endpoint]);
    minority.onOperation = () => ({ kind: "answer", code: ErrorCode.NO_QUORUM });
    majority.refuseHello = undefined;
    await client.put("/a", "1");
    expect(puts(majority)).toHaveLength(1);
    expect(store.applied).toEqual(["/a"]);
  });

  it("finds a live endpoint among dead ones", async () => {
    const dead = await startNode();
    dead.stop();
    const live = await startNode();
    const client = await open(`${dead.endpoint},${live.endpoint}`);
    await client.put("/a", "1");
    expect(live.store.applied).toEqual(["/a"]);
  });

  it.each(["aborted", "late"])("an abandoned connect() leaves no session behind: %s", async (how) => {
    const node = await startNode();
    let welcome = (): void => undefined;
    node.welcomeAfter = new Promise((resolve) => {
      welcome = resolve;
    });
    const abort = new AbortController();
    const options = how === "aborted" ? { signal: abort.signal } : { connectTimeoutMs: 100 };
    const connecting = connect(node.endpoint, options);
    const fails = expect(connecting).rejects.toMatchObject({
      code: how === "aborted" ? "CANCELLED" : "DEADLINE_EXCEEDED",
    });
    await eventually(() => node.store.sessions.size === 1);
    abort.abort();
    await fails;
    welcome();
    await eventually(() => node.store.sessions.size === 0 && node.sessionStreams === 0);
  });

  it("a connect error lists each endpoint with a readable reason", async () => {
    const unknown = Object.assign(new Error("getaddrinfo ENOTFOUND no-such-host.invalid"), {
      code: "ENOTFOUND",
    });
    vi.spyOn(dns, "lookup").mockRejectedValue(unknown);
    const [dead, other] = [await startNode(), createHttpServer()];
    dead.stop();
    await new Promise<void>((resolve) => other.listen(0, "127.0.0.1", resolve));
    const address = other.address();
    if (address === null || typeof address === "string") throw new Error("no port");
    const foreign = `127.0.0.1:${address.port}`;
    const error: unknown = await connect([dead.endpoint, foreign, "no-such-host.invalid:1"], {
      connectTimeoutMs: 600,
    }).catch((thrown: unknown) => thrown);
    other.close();
    const { code, message } = Object(error);
    expect(code).toBe("UNAVAILABLE");
    expect(message).toContain("connect: no session within 600 ms; ");
    expect(message).toContain(`${dead.endpoint}: connection refused`);
    expect(message).toContain(`${foreign}: the server does not speak gRPC`);
    expect(message).toContain("no-such-host.invalid:1: unknown host");
  });

  it("connect() distinguishes no quorum, unreachable nodes and cancellation", async () => {
    const node = await startNode();
    node.refuseHello = ErrorCode.NO_QUORUM;
    await expect(connect(node.endpoint, { connectTimeoutMs: 1_000 })).rejects.toMatchObject({
      code: "NO_QUORUM",
    });
    const abort = new AbortController();
    const aborted = connect(node.endpoint, { signal: abort.signal });
    const fails = expect(aborted).rejects.toMatchObject({ code: "CANCELLED" });
    abort.abort();
    await fails;
    node.stop();
    await expect(connect(node.endpoint, { connectTimeoutMs: 1_000 })).rejects.toMatchObject({
      code: "UNAVAILABLE",
    });
  });
});
