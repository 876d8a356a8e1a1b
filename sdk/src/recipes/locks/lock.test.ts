import { inspect } from "node:util";
import { describe, expect, it, vi } from "vitest";
import { ErrorCode } from "#proto";
import { eventually, sleep } from "../../../../test/eventually.ts";
import { expectWarnings } from "../../../../test/warnings.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../../test-support/scripted-node.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import { bounds } from "../../bounds.ts";
import { OwnershipLost } from "../../errors/quorate-error.ts";
import { op } from "../../kv/op.ts";
import type { Lock } from "./lock.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

const queue = (node: ScriptedNode): string[] =>
  [...node.store.entries.keys()].filter((path) => path.startsWith("/l/"));

/**
 * Starts a release whose delete reaches the node but gets no response. The promise is wrapped in an object so
 * that it is not awaited.
 */
async function releaseUnanswered(node: ScriptedNode, lock: Lock): Promise<{ promise: Promise<void> }> {
  let deletes = 0;
  node.onOperation = (operation) => {
    if (operation.operation.case !== "delete") return { kind: "serve" };
    deletes += 1;
    return { kind: "ignore" };
  };
  const promise = lock.release();
  await eventually(() => deletes > 0);
  return { promise };
}

/** Deletes and recreates an entry while watches are disconnected, then compacts those events. */
async function replaceUnseen(node: ScriptedNode, path: string): Promise<void> {
  node.watches.end(ErrorCode.COMPACTED);
  await Promise.all([node.store.delete(path), node.store.put(path)]);
}

/**
 * Delays the node's session handshake responses until the condition holds, because resuming a session would
 * renew its TTL.
 */
async function withoutResuming(node: Awaited<ReturnType<typeof startNode>>, condition: () => boolean) {
  node.welcomeAfter = eventually(condition);
  await node.welcomeAfter;
  node.welcomeAfter = undefined;
}

describe("a lock", () => {
  it("lock() waits for its full timeout even while no node responds", async () => {
    const node = await startNode();
    const client = await open(node, { requestTimeoutMs: 200 });
    node.onOperation = () => ({ kind: "ignore" });
    const [locking, brief] = [client.lock("/l/a"), client.lock("/l/b", { timeoutMs: 400 })];
    await expect(brief).rejects.toThrow("/l/b: not acquired within 400 ms");
    node.onOperation = () => ({ kind: "serve" });
    node.breakSessions();
    expect((await locking).signal.aborted).toBe(false);
  });

  it("grants a lock in request order, with increasing tokens", async () => {
    const node = await startNode();
    const owner = await open(node);
    const waiters = await Promise.all(Array.from({ length: 4 }, () => open(node)));
    const first = await owner.lock("/l");
    const order: number[] = [];
    const tokens = [first.token];
    const waiting: Promise<void>[] = [];
    for (const [index, client] of waiters.entries()) {
      const acquisition = client.lock("/l").then(async (lock) => {
        order.push(index);
        tokens.push(lock.token);
        await lock.release();
      });
      waiting.push(acquisition);
      await eventually(() => queue(node).length === index + 2);
    }
    expect(order).toEqual([]);
    await first.release();
    await Promise.all(waiting);
    expect(order).toEqual([0, 1, 2, 3]);
    expect(tokens).toEqual([...tokens].sort((a, b) => a - b));
    expect(new Set(tokens).size).toBe(5);
    expect(queue(node)).toEqual([]);
  });

  it("a waiter fails immediately when its entry is deleted, even while the lock stays held", async () => {
    const node = await startNode();
    const [owner, waiter, operator] = await Promise.all([open(node), open(node), open(node)]);
    await using lock = await owner.lock("/l");
    const waits = expect(waiter.lock("/l")).rejects.toMatchObject({ code: "FENCED" });
    await eventually(() => queue(node).length === 2);
    await operator.delete(queue(node)[1] ?? "");
    await waits;
    expect(queue(node)).toEqual([lock.path]);
  });

  it("a lock ignores nested locks and other keys below its path", async () => {
    const node = await startNode();
    const client = await open(node);
    await client.put("/l/0000000000000000/x", "data");
    await client.put("/l/0000000000000001", "written by hand");
    await using below = await client.lock("/l/-b");
    await using lock = await client.lock("/l");
    await using deeper = await client.lock(lock.path);
    await using other = await client.lock("/l/b");
    for (const fence of [below, lock, deeper, other]) await client.put("/data", fence.key, { fence });
    expect(await client.leader("/l")).toEqual({ name: "", token: lock.token });
    await expect(client.lock("/l", { timeoutMs: 50 })).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
  });

  it("rejects a lock on a path that already has sequential keys without a lease", async () => {
    const node = await startNode();
    const client = await open(node);
    await client.put("/l/a", "two shirts", { sequential: true });
    await expect(client.lock("/l/a")).rejects.toMatchObject({
      code: "INVALID_ARGUMENT",
      message: expect.stringContaining("an ordinary sequential key is ahead"),
    });
    await expect(client.tryLock("/l/a")).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
    expect(queue(node)).toHaveLength(1);
    expect(await client.leader("/l/a")).toBeUndefined();
  });

  it("a waiter reads nothing of a long queue, and watches only its own entry", async () => {
    const node = await startNode();
    const client = await open(node);
    const lease = await node.store.createSession(60_000);
    await Promise.all(
      Array.from({ length: 500 }, () => node.store.put("/l/write", "", { sequential: true, lease })),
    );
    const waits = client.writeLock("/l");
    await eventually(() => node.watches.creates.length === 1);
    await node.store.endLease(lease);
    await using lock = await waits;
    expect(node.watches.creates.map(({ path }) => path)).toEqual([lock.path]);
    const sent = node.operations.map(({ operation }) => operation.case);
    expect(sent.filter((kind) => kind !== "keepAlive")).toEqual(["put"]);
  });

  it("a holder detects that its entry was deleted and recreated, even if those events were compacted", async () => {
    const node = await startNode();
    const owner = await open(node);
    const lock = await owner.lock("/l");
    await eventually(() => node.watches.creates.length === 1);
    await replaceUnseen(node, lock.path);
    await eventually(() => lock.signal.aborted);
    expect(lock.signal.reason).toMatchObject({ code: "FENCED" });
  });

  it("fences the writes of a holder that has lost the lock", async () => {
    const node = await startNode();
    const [first, second] = await Promise.all([open(node), open(node)]);
    const lost = await first.lock("/l");
    await first.put("/data", "1", { fence: lost });
    await second.delete(lost.path);
    await eventually(() => lost.signal.aborted);
    expect(lost.signal.reason).toMatchObject({ code: "FENCED" });
    expect(lost.signal.reason).toBeInstanceOf(OwnershipLost);
    await using held = await second.lock("/l");
    await expect(first.put("/data", "2", { fence: lost })).rejects.toMatchObject({ code: "FENCED" });
    await expect(first.lease(5_000, { fence: lost })).rejects.toMatchObject({ code: "FENCED" });
    await using lease = await first.lease(5_000);
    await expect(lease.revoke({ fence: lost })).rejects.toMatchObject({ code: "FENCED" });
    // The lease was not affected, so it is still kept alive.
    expect(lease.signal.aborted).toBe(false);
    await second.put("/data", "3", { fence: held });
    expect((await second.get("/data"))?.text()).toBe("3");
  });

  it("fenced() attaches the fence to every write, regardless of its options", async () => {
    const node = await startNode();
    const client = await open(node);
    const lock = await client.lock("/l");
    const writes = client.fenced(lock);
    const another = { fence: { key: "/other", token: 1 } } as object;
    await expect(writes.put("/a", "1", another)).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
    expect((await writes.put("/data", "1", { ifModRevision: 0 })).revision).toBeGreaterThan(0);
    await writes.txn({ then: [op.put("/data", "2")] });
    await writes.delete("/data");
    await writes.put("/data", "3");
    await lock.release();
    for (const late of [
      writes.put("/data", "4"),
      writes.delete("/data"),
      writes.txn({ then: [op.put("/data", "4")] }),
    ])
      await expect(late).rejects.toMatchObject({ code: "FENCED" });
    expect((await client.get("/data"))?.text()).toBe("3");
    expect(inspect(writes)).toContain("FencedWrites");
    await expect(writes.put("/data", "5", 5)).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
  });

  it("a lock waiter times out and leaves the queue", async () => {
    const node = await startNode();
    const [owner, waiter] = await Promise.all([open(node), open(node)]);
    await using lock = await owner.lock("/l");
    await expect(waiter.lock("/l", { timeoutMs: 100 })).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
    await eventually(() => queue(node).length === 1);
    expect(queue(node)).toEqual([lock.path]);
  });

  it("reports that a client is waiting for a lock that it holds itself", async () => {
    const node = await startNode();
    const [owner, other] = await Promise.all([open(node), open(node)]);
    const lock = await owner.lock("/l");
    await expect(owner.lock("/l", { timeoutMs: 50 })).rejects.toThrow(/another call of this client/);
    await expect(other.lock("/l", { timeoutMs: 50 })).rejects.not.toThrow(/this client/);
    await lock.release();
    await using _taken = await other.lock("/l");
    await expect(owner.lock("/l", { timeoutMs: 50 })).rejects.not.toThrow(/itself/);
  });

  it("leaves no queue entry behind when the response to its put is lost and the call times out", async () => {
    const node = await startNode();
    const client = await open(node);
    let silent = true;
    node.onOperation = (operation) =>
      silent && operation.operation.case === "put" ? { kind: "apply-silently" } : { kind: "serve" };
    await expect(client.lock("/l", { timeoutMs: 100 })).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
    await eventually(() => queue(node).length === 1);
    silent = false;
    node.breakSessions();
    await eventually(() => queue(node).length === 0);
  });

  it("passes the lock on when the holder's session ends, and signals the possible loss to the holder", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const owner = await open(node, { sessionTtlMs: 1_000 });
    const waiter = await open(node);
    const lock = await owner.lock("/l");
    const waits = waiter.lock("/l");
    await eventually(() => queue(node).length === 2);
    node.onOperation = (operation) =>
      operation.operation.case === "keepAlive" ? { kind: "ignore" } : { kind: "serve" };
    await withoutResuming(node, () => lock.signal.aborted);
    expect(lock.signal.reason).toMatchObject({ code: "SESSION_EXPIRED" });
    expect(lock.signal.reason).toBeInstanceOf(OwnershipLost);
    await node.store.endLease(owner.sessionId);
    const next = await waits;
    expect(next.token).toBeGreaterThan(lock.token);
    await next.release();
    await lock.release();
  });

  it("passes the lock on once a possible loss was signalled, even if the session survives", async () => {
    const node = await startNode();
    const owner = await open(node, { sessionTtlMs: 1_000 });
    const waiter = await open(node);
    const lock = await owner.lock("/l");
    const { sessionId } = owner;
    const waits = waiter.lock("/l");
    await eventually(() => queue(node).length === 2);
    node.onOperation = (operation) =>
      operation.operation.case === "keepAlive" ? { kind: "ignore" } : { kind: "serve" };
    await withoutResuming(node, () => lock.signal.aborted);
    node.onOperation = () => ({ kind: "serve" });
    await using next = await waits;
    expect(next.token).toBeGreaterThan(lock.token);
    // The delete may be answered before the first renewal is.
    await eventually(() => owner.state === "connected");
    expect(owner.sessionId).toBe(sessionId);
    await lock.release();
    expect(queue(node)).toEqual([next.path]);
  });

  it("a lock release can be retried after a timeout", async () => {
    const node = await startNode();
    const owner = await open(node, { requestTimeoutMs: 200 });
    const lock = await owner.lock("/l");
    node.onOperation = () => ({ kind: "ignore" });
    for (let attempts = 0; attempts < 2; attempts += 1) {
      await expect(lock.release()).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN" });
    }
    node.onOperation = () => ({ kind: "serve" });
    node.breakSessions();
    await lock.release();
    expect(queue(node)).toEqual([]);
  });

  it("a logged lock shows its state", async () => {
    const node = await startNode();
    const client = await open(node);
    const lock = await client.lock("/l");
    expect(inspect(lock)).toBe(`Lock { key: '/l', token: ${lock.token}, held: true }`);
    await lock.release();
    expect(JSON.parse(JSON.stringify({ lock }))).toEqual({
      lock: { key: "/l", token: lock.token, held: false },
    });
  });

  it("a release without a response resolves once the session is known to have ended", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const owner = await open(node);
    const lock = await owner.lock("/l");
    const released = await releaseUnanswered(node, lock);
    await node.store.endLease(owner.sessionId);
    node.breakSessions();
    await released.promise;
    expect(owner.state).toBe("expired");
    expect(queue(node)).toEqual([]);
  });

  it("releases a lock and leaves the queue even if the client is overloaded at first", async () => {
    vi.spyOn(bounds, "pendingOperationsMax", "get").mockReturnValue(4);
    const node = await startNode();
    const [owner, waiter] = [await open(node), await open(node)];
    const lock = await owner.lock("/l");
    const stop = new AbortController();
    const waiting = waiter.lock("/l", { signal: stop.signal });
    await eventually(() => queue(node).length === 2);
    node.onOperation = () => ({ kind: "ignore" });
    const puts = [owner, waiter].flatMap((client) => [1, 2, 3, 4, 5].map((n) => client.put(`/p/${n}`, "x")));
    expect(await Promise.race(puts.map((put) => put.catch((error: unknown) => error)))).toMatchObject({
      code: "OVERLOADED",
    });
    stop.abort();
    await expect(waiting).rejects.toMatchObject({ code: "CANCELLED" });
    const released = lock.release();
    node.onOperation = () => ({ kind: "serve" });
    node.breakSessions();
    await released;
    await Promise.allSettled(puts);
    await eventually(() => queue(node).length === 0);
  });

  it("a release without a response resolves when the client is closed", async () => {
    const node = await startNode();
    const owner = await open(node);
    const lock = await owner.lock("/l");
    const released = await releaseUnanswered(node, lock);
    // Closing abandons the delete. The entry ends with the session, whether or not the server received the
    // close.
    await owner.close();
    await released.promise;
  });

  it("a lock does not count as released while the expiry of its session is unconfirmed", async () => {
    const node = await startNode();
    const owner = await open(node, { sessionTtlMs: 1_000, requestTimeoutMs: 500 });
    const lock = await owner.lock("/l");
    node.onOperation = () => ({ kind: "ignore" });
    await withoutResuming(node, () => owner.sessionSignal.aborted);
    await expect(lock.release()).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN" });
    expect(queue(node)).toEqual([lock.path]);
    // Let the background release finish before the client is closed.
    node.onOperation = () => ({ kind: "serve" });
    node.breakSessions();
    await eventually(() => queue(node).length === 0);
  });

  it("locks and other session-bound calls fail on a client without a session", async () => {
    const client = await open(await startNode(), { session: false });
    const work = (): void => undefined;
    const calls: Readonly<Record<string, () => Promise<unknown>>> = {
      lock: () => client.lock("/l"),
      semaphore: () => client.semaphore("/l", 1),
      runWhileLocked: () => client.runWhileLocked("/l", work),
      runWhileLeading: () => client.runWhileLeading("/l", "me", work),
      everyCron: () => client.everyCron("/l", "* * * * *", work),
      partitions: () => client.partitions("/l", 1, work),
      "queue.receive": () => client.queue("/l").receive(),
      "queue.consume": () => client.queue("/l").consume(work),
    };
    for (const [name, call] of Object.entries(calls)) {
      await expect(call()).rejects.toMatchObject({
        code: "INVALID_ARGUMENT",
        message: `${name}: needs a session; connect without { session: false }`,
      });
    }
  });
});

describe("a waiter that is told of its grant", () => {
  it("a waiter does not acquire the lock when its predecessor leaves while others are still ahead", async () => {
    const node = await startNode();
    const [owner, quitter, patient] = await Promise.all([open(node), open(node), open(node)]);
    const lock = await owner.lock("/l");
    const abort = new AbortController();
    const quits = expect(quitter.lock("/l", { signal: abort.signal })).rejects.toMatchObject({
      code: "CANCELLED",
    });
    await eventually(() => queue(node).length === 2);
    let acquired: Lock | undefined;
    const waits = patient.lock("/l").then((won) => {
      acquired = won;
    });
    await eventually(() => node.watches.creates.length === 3);
    abort.abort();
    await quits;
    await eventually(() => queue(node).length === 2);
    await sleep(100);
    expect(acquired).toBeUndefined();
    await lock.release();
    await waits;
    expect(acquired?.token).toBeGreaterThan(lock.token);
    await acquired?.release();
  });

  it("a waiter whose session is revoked gets a session error, not a deleted-entry error", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const [owner, waiter] = await Promise.all([open(node), open(node)]);
    await using _ = await owner.lock("/l");
    const waits = expect(waiter.lock("/l")).rejects.toMatchObject({ code: "SESSION_EXPIRED" });
    await eventually(() => node.watches.creates.length === 2);
    await owner.revokeLease(waiter.sessionId);
    await waits;
  });

  it("a waiter gets SESSION_EXPIRED when the session that it shares with the holder ends", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const client = await open(node);
    await client.lock("/l");
    const waits = expect(client.lock("/l")).rejects.toMatchObject({ code: "SESSION_EXPIRED" });
    await eventually(() => node.watches.creates.length === 2);
    await node.store.endLease(client.sessionId);
    await waits;
  });

  it("an entry that was deleted and recreated does not grant the lock", async () => {
    const node = await startNode();
    const [owner, waiter] = await Promise.all([open(node), open(node)]);
    const lock = await owner.lock("/l");
    const waits = expect(waiter.lock("/l")).rejects.toMatchObject({ code: "FENCED" });
    await eventually(() => node.watches.creates.length === 2);
    const [, replaced = ""] = queue(node);
    await replaceUnseen(node, replaced);
    await lock.release();
    await waits;
    // The recreated entry is neither deleted nor waited for.
    await using next = await owner.lock("/l");
    expect(queue(node)).toEqual([replaced, next.path]);
  });
});

describe("an election", () => {
  it("observe() retries its first read for the watch timeout, not just the request timeout", async () => {
    const node = await startNode();
    const observer = await open(node, { requestTimeoutMs: 50 });
    let refused = 0;
    node.onOperation = ({ operation }) => {
      if (operation.case !== "list" || refused >= 20) return { kind: "serve" };
      refused += 1;
      return { kind: "answer", code: ErrorCode.NO_QUORUM };
    };
    const seen = observer.observe("/e");
    expect(await seen.next()).toEqual({ done: false, value: undefined });
    expect(refused).toBe(20);
    await seen.return();
  });

  it("observe() reports a proclamation, a resignation and a successor", async () => {
    const node = await startNode();
    const [first, second, observer] = await Promise.all([open(node), open(node), open(node)]);
    const seen = observer.observe("/e");
    expect((await seen.next()).value).toBeUndefined();
    const leadership = await first.campaign("/e", "one");
    expect((await seen.next()).value).toEqual({ name: "one", token: leadership.token });
    await leadership.proclaim("one, ready");
    expect((await seen.next()).value).toEqual({ name: "one, ready", token: leadership.token });
    const campaigning = second.campaign("/e", "two");
    await leadership.resign();
    const successor = await campaigning;
    let latest = (await seen.next()).value;
    if (latest === undefined) latest = (await seen.next()).value;
    expect(latest).toEqual({ name: "two", token: successor.token });
    expect(await observer.leader("/e")).toEqual({ name: "two", token: successor.token });
    await expect(leadership.proclaim("still me")).rejects.toMatchObject({ code: "FENCED" });
    await successor.resign();
    expect(await observer.leader("/e")).toBeUndefined();
    await seen.return();
  });

  it("observe() reports no intermediate leader when several entries are deleted at once", async () => {
    const node = await startNode();
    const [first, second, observer] = await Promise.all([open(node), open(node), open(node)]);
    const leadership = await first.campaign("/e", "one");
    const campaigning = second.campaign("/e", "two").catch(() => undefined);
    await eventually(() => node.store.entries.size === 2);
    const seen = observer.observe("/e");
    expect((await seen.next()).value).toEqual({ name: "one", token: leadership.token });
    await observer.delete("/e", { recursive: true });
    expect((await seen.next()).value).toBeUndefined();
    await Promise.all([seen.return(), campaigning]);
  });

  it("an observe() loop can be exited while the election is idle", async () => {
    const node = await startNode();
    const observer = await open(node);
    const seen = observer.observe("/e");
    await seen.next();
    const waiting = seen.next();
    await eventually(() => node.watches.creates.length === 1);
    await seen.return();
    expect(await waiting).toEqual({ done: true, value: undefined });
    const stop = new AbortController();
    const aborted = observer.observe("/e", { signal: stop.signal });
    await aborted.next();
    const news = expect(aborted.next()).rejects.toMatchObject({ code: "CANCELLED" });
    await eventually(() => node.watches.creates.length === 2);
    stop.abort();
    await news;
  });
});
