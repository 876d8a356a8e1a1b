import { describe, expect, it } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../test-support/scripted-node.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import { bounds } from "../bounds.ts";
import { Fenced } from "../errors/quorate-error.ts";
import { compare } from "../kv/compare.ts";
import { op } from "../kv/op.ts";

steadyClock();

const { startStore, startNode, open } = scriptedCluster();

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const taken: T[] = [];
  for await (const item of items) taken.push(item);
  return taken;
}

/** Counts the keepalives, unary or streamed, whose first lease is this one. */
function keepAlives(node: ScriptedNode, lease: number): number {
  const onStreams = node.operations.flatMap(({ operation }) =>
    operation.case === "keepAlive" ? [operation.value] : [],
  );
  return [...node.keepAlives, ...onStreams].filter(({ leaseIds }) => leaseIds[0] === BigInt(lease)).length;
}

describe("keys", () => {
  it("puts and gets keys, with revisions as plain numbers", async () => {
    const client = await open((await startNode()).endpoint);
    const put = await client.put("/a", JSON.stringify({ port: 80 }));
    expect(put).toEqual({ path: "/a", revision: 1, previous: undefined });
    const entry = await client.get("/a");
    expect(entry).toMatchObject({ path: "/a", createRevision: 1, modRevision: 1, version: 1, lease: 0 });
    expect(entry?.json()).toEqual({ port: 80 });
    expect(await client.get("/missing")).toBeUndefined();
    expect(await client.delete("/a")).toMatchObject({ deleted: 1 });
  });

  it("a sequential put gets a server-assigned name", async () => {
    const client = await open((await startNode()).endpoint);
    expect((await client.put("/q", "x", { sequential: true })).path).toBe("/q/0000000000000001");
  });

  it("a conditional put or delete applies only at the expected mod revision", async () => {
    const client = await open((await startNode()).endpoint);
    await client.put("/a", "1", { ifModRevision: 0 });
    await expect(client.put("/a", "2", { ifModRevision: 0 })).rejects.toMatchObject({
      code: "COMPARE_FAILED",
      outcome: "did-not-happen",
      current: { modRevision: 1 },
    });
    await client.put("/a", "2", { ifModRevision: 1 });
    await expect(client.delete("/a", { ifModRevision: 1 })).rejects.toMatchObject({ code: "COMPARE_FAILED" });
    expect(await client.delete("/a", { ifModRevision: 2 })).toMatchObject({ deleted: 1 });
  });

  it("a transaction changes several keys together", async () => {
    const client = await open((await startNode()).endpoint);
    await client.put("/a", "1");
    const spec = {
      compares: [compare.value("/a").equals("1")],
      then: [op.put("/a", "2"), op.get("/a")],
      otherwise: [op.get("/a")],
    };
    const first = await client.txn(spec);
    expect(first.succeeded).toBe(true);
    expect(first.results.map((result) => result.kind)).toEqual(["put", "get"]);
    expect((await client.txn(spec)).succeeded).toBe(false);
  });

  it("a transaction honours a fence given in its spec or in its options", async () => {
    const node = await startNode();
    const client = await open(node.endpoint);
    const fence = { key: "/lock", token: 7 };
    const before = node.operations.length;
    const then = [op.put("/a", "2")];
    await expect(client.txn({ then }, { fence })).rejects.toBeInstanceOf(Fenced);
    await expect(client.txn({ then, fence })).rejects.toBeInstanceOf(Fenced);
    for (const sent of node.operations.slice(before)) {
      expect(sent.operation).toMatchObject({ case: "txn", value: { fence: { key: "/lock", token: 7n } } });
    }
    expect(node.operations.slice(before)).toHaveLength(2);
  });

  it("a recursive compare covers the whole subtree", () => {
    const recursive = { recursive: true };
    expect(compare.missing("/a", recursive)).toEqual(compare.version("/a", recursive).equals(0));
    expect(compare.exists("/a", recursive)).toEqual(compare.version("/a", recursive).notEquals(0));
  });

  it("rejects invalid requests before sending them", async () => {
    const node = await startNode();
    const client = await open(node.endpoint);
    const before = node.requests.length;
    await expect(client.get("/a", { revision: 1.5 })).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
    await expect(client.put("/a", "x", { lease: -1 })).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
    await expect(client.put("/a", new Uint8Array(13 * 1024 * 1024))).rejects.toMatchObject({
      code: "TOO_LARGE",
    });
    expect(node.requests).toHaveLength(before);
  });

  it("keys attached to a lease exist until it is revoked", async () => {
    const client = await open((await startNode()).endpoint);
    const lease = await client.lease(60_000);
    await client.put("/a", "1", { lease });
    expect((await client.get("/a"))?.lease).toBe(lease.id);
    expect(lease.signal.aborted).toBe(false);
    await lease.revoke();
    expect(lease.signal.aborted).toBe(true);
    expect(await client.get("/a")).toBeUndefined();
    await lease.revoke();
  });

  it("keeps renewing a lease after its revoke is rejected", async () => {
    const node = await startNode();
    const client = await open(node.endpoint);
    const lease = await client.lease(1_000);
    await client.put("/a", "1", { lease });
    node.onOperation = ({ operation }) =>
      operation.case === "revoke" ? { kind: "answer", code: ErrorCode.NO_QUORUM } : { kind: "serve" };
    await expect(lease.revoke({ timeoutMs: 100 })).rejects.toMatchObject({ code: "NO_QUORUM" });
    const aborted = AbortSignal.abort();
    await expect(lease.revoke({ signal: aborted })).rejects.toMatchObject({ code: "CANCELLED" });
    expect(lease.signal.aborted).toBe(false);
    const before = keepAlives(node, lease.id);
    await eventually(() => keepAlives(node, lease.id) >= before + 4);
    expect(lease.signal.aborted).toBe(false);
    node.onOperation = () => ({ kind: "serve" });
    await lease.revoke();
    expect(lease.signal.aborted).toBe(true);
    expect(await client.get("/a")).toBeUndefined();
  });

  it("stops renewing a lease after a revoke with unknown outcome, and allows a retry", async () => {
    const node = await startNode();
    const client = await open(node.endpoint);
    const [lease, other] = [await client.lease(1_000), await client.lease(1_000)];
    node.onOperation = ({ operation }) =>
      operation.case === "revoke" ? { kind: "ignore" } : { kind: "serve" };
    await expect(lease.revoke({ timeoutMs: 100 })).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN" });
    expect(lease.signal.aborted).toBe(true);
    // The other lease is renewed at the same rate, so its count separates in-flight keepalives from new ones.
    const [before, others] = [keepAlives(node, lease.id), keepAlives(node, other.id)];
    await eventually(() => keepAlives(node, other.id) >= others + 4);
    expect(keepAlives(node, lease.id) - before).toBeLessThanOrEqual(1);
    expect(node.store.leases.has(lease.id)).toBe(true);
    node.onOperation = () => ({ kind: "serve" });
    await lease.revoke();
    expect(node.store.leases.has(lease.id)).toBe(false);
  });

  it("stops renewing a lease that may have expired, even if it still exists", async () => {
    const node = await startNode();
    const client = await open(node.endpoint);
    const lease = await client.lease(1_000);
    await client.put("/a", "1", { lease });
    node.onOperation = () => ({ kind: "ignore" });
    await eventually(() => lease.signal.aborted);
    node.onOperation = () => ({ kind: "serve" });
    const other = await client.lease(1_000);
    const [before, others] = [keepAlives(node, lease.id), keepAlives(node, other.id)];
    await eventually(() => keepAlives(node, other.id) >= others + 3);
    expect(keepAlives(node, lease.id)).toBeLessThanOrEqual(before + 1);
    expect(node.store.leases.has(lease.id)).toBe(true);
    await lease.revoke();
    expect(await client.get("/a")).toBeUndefined();
  });

  it("stops renewing a disposed lease even if its revoke is rejected", async () => {
    const node = await startNode();
    const client = await open(node.endpoint, { requestTimeoutMs: 100 });
    const [lease, other] = [await client.lease(1_000), await client.lease(1_000)];
    node.onOperation = ({ operation }) =>
      operation.case === "revoke" ? { kind: "answer", code: ErrorCode.NO_QUORUM } : { kind: "serve" };
    await expect(lease[Symbol.asyncDispose]()).rejects.toMatchObject({ code: "NO_QUORUM" });
    expect(lease.signal.aborted).toBe(true);
    const [before, others] = [keepAlives(node, lease.id), keepAlives(node, other.id)];
    await eventually(() => keepAlives(node, other.id) >= others + 4);
    expect(keepAlives(node, lease.id) - before).toBeLessThanOrEqual(1);
  });

  it("renews, inspects and revokes a lease by its ID", async () => {
    const client = await open((await startNode()).endpoint);
    const { id, ttlMs } = await client.grantLease(60_000);
    const paths = Array.from(
      { length: bounds.listPageNodes + 1 },
      (_, i) => `/k/${String(i).padStart(5, "0")}`,
    );
    await Promise.all(paths.map((path) => client.put(path, "1", { lease: id })));
    const renewedAtMs = performance.now();
    await client.keepLeaseAlive(id);
    const status = await client.leaseStatus(id);
    expect(status?.remainingMs).toBeGreaterThanOrEqual(Math.floor(ttlMs - (performance.now() - renewedAtMs)));
    expect(status?.remainingMs).toBeLessThanOrEqual(ttlMs);
    expect(status).toEqual({
      id,
      ttlMs,
      session: false,
      keyCount: paths.length,
      remainingMs: expect.any(Number),
    });
    expect(await all(client.leaseKeys(id))).toEqual(paths);
    expect((await all(client.leases())).map((lease) => [lease.id, lease.session])).toEqual([
      [client.sessionId, true],
      [id, false],
    ]);
    expect(await client.keepLeaseAlive(id)).toBe(60_000);
    await client.revokeLease(id);
    expect(await client.leaseStatus(id)).toBeUndefined();
    await expect(client.keepLeaseAlive(id)).rejects.toMatchObject({ code: "LEASE_NOT_FOUND" });
    await expect(client.revokeLease(id)).rejects.toMatchObject({ code: "LEASE_NOT_FOUND" });
    await expect(client.leaseStatus(0)).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
  });

  it("aborts a lease's signal when the server reports that the lease is gone", async () => {
    const node = await startNode();
    const client = await open(node.endpoint);
    const lease = await client.lease(1_000);
    await node.store.endLease(lease.id);
    await eventually(() => lease.signal.aborted);
    expect(lease.signal.reason).toMatchObject({ code: "LEASE_NOT_FOUND" });
  });

  it("a serializable read uses another node while the session's node hangs", async () => {
    const store = await startStore();
    const nodes = [await startNode(store), await startNode(store)];
    const client = await open(nodes.map(({ endpoint }) => endpoint));
    await client.put("/a", "1");
    // Unary calls have no sequence number.
    for (const node of nodes) {
      node.onOperation = ({ sequence }) => ({ kind: sequence === 0n ? "serve" : "ignore" });
    }
    expect((await client.get("/a", { consistency: "serializable" }))?.text()).toBe("1");
  });

  it("a serializable read uses any node while the session is disconnected", async () => {
    const store = await startStore();
    const [first, second] = [await startNode(store), await startNode(store)];
    const client = await open([first.endpoint, second.endpoint]);
    await client.put("/a", "1");
    for (const node of [first, second]) node.refuseHello = ErrorCode.NO_QUORUM;
    first.breakSessions();
    second.breakSessions();
    await eventually(() => client.state === "suspended");
    expect((await client.get("/a", { consistency: "serializable" }))?.text()).toBe("1");
    await expect(client.get("/a", { timeoutMs: 150 })).rejects.toMatchObject({ code: "NO_QUORUM" });
  });
});

describe("a client without a session", () => {
  it("closing the client fails a pending call, and leaves no timer that throws later", async () => {
    const node = await startNode();
    const client = await open(node.endpoint, { session: false });
    await client.put("/a", "1");
    const given = expect(client.delete("/a", { timeoutMs: 20 })).rejects.toMatchObject({ code: "CLOSED" });
    await client.close();
    await given;
    // Wait past the call's deadline. A leaked timer would throw an uncaught exception and fail the test run.
    await new Promise((resolve) => setTimeout(resolve, 60));
    expect(node.store.entries.has("/a")).toBe(true);
  });

  it("fails over from a dead endpoint, and returns node status", async () => {
    const dead = await startNode();
    dead.stop();
    const live = await startNode();
    const client = await open([dead.endpoint, live.endpoint], { session: false });
    await client.put("/a", "1");
    expect((await client.get("/a", { consistency: "serializable" }))?.text()).toBe("1");
    expect(await client.status(live.endpoint)).toMatchObject({
      role: "leader",
      term: 1,
      memberId: live.store.memberId.toString(16).padStart(16, "0"),
    });
    await expect(client.status(dead.endpoint, { timeoutMs: 200 })).rejects.toMatchObject({
      code: "UNAVAILABLE",
    });
    expect(live.requests).toEqual([]);
  });

  it("a call succeeds if a node restarts before its timeout", async () => {
    const node = await startNode();
    const client = await open(node.endpoint, { session: false });
    node.stop();
    // The timeout allows for the next retry, which may come several seconds after the node restarts.
    const reading = client.get("/a", { timeoutMs: 15_000 });
    await new Promise((resolve) => setTimeout(resolve, 4_000));
    await node.start();
    expect(await reading).toBeUndefined();
    node.stop();
    const beganMs = performance.now();
    await expect(client.get("/a", { timeoutMs: 500 })).rejects.toThrow("gave up after 500 ms");
    expect(performance.now() - beganMs).toBeGreaterThanOrEqual(499);
  });

  it("reports the earlier error when only the last, shortened attempt times out", async () => {
    const node = await startNode();
    const client = await open(node.endpoint, { session: false });
    let answers = 2;
    node.onOperation = () =>
      answers-- > 0 ? { kind: "answer", code: ErrorCode.NO_QUORUM } : { kind: "ignore" };
    const reading = client.get("/a", { timeoutMs: 1_000 });
    await expect(reading).rejects.toMatchObject({ code: "NO_QUORUM", outcome: "did-not-happen" });
    await expect(reading).rejects.toThrow("gave up after 1 s");
    expect(answers).toBeLessThan(0);
    await expect(client.get("/a", { timeoutMs: 100 })).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
  });

  it("does not discover members' endpoints with `followLeader: false`", async () => {
    const given = await startNode();
    const other = await startNode(given.store);
    given.memberEndpoints = [given.endpoint, other.endpoint];
    const client = await open(given.endpoint, { session: false, followLeader: false });
    await client.put("/a", "1");
    await client.members();
    expect(given.memberListRequests).toBe(1);
    given.stop();
    await expect(client.get("/a", { timeoutMs: 300 })).rejects.toMatchObject({ code: "UNAVAILABLE" });
  });

  it("retries a mutation without a session only if the server confirms that it was not applied", async () => {
    const node = await startNode();
    const client = await open(node.endpoint, { session: false });
    let refusals = 2;
    node.onOperation = () =>
      refusals-- > 0 ? { kind: "answer", code: ErrorCode.NO_QUORUM } : { kind: "apply-silently" };
    await expect(client.put("/a", "1")).rejects.toMatchObject({
      code: "OUTCOME_UNKNOWN",
      outcome: "unknown",
    });
    expect(refusals).toBe(-1);
    expect(node.store.applied).toEqual(["/a"]);
  });
});
