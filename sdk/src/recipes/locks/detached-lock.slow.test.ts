import { expect, it } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../../test/eventually.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import type { DetachedLock } from "./detached-lock.ts";

steadyClock();
const { startNode, open } = scriptedCluster();

it("a detached lock outlives its client, and another client renews, uses and releases it", async () => {
  const node = await startNode();
  const [first, second, waiter] = [await open(node), await open(node), await open(node)];
  const json = JSON.stringify(await first.lockDetached("/l", 60_000, { value: "order 7" }));
  await first.close();
  const waiting = waiter.lock("/l");
  const lock: DetachedLock = JSON.parse(json);
  await expect(second.renewLock(lock)).resolves.toBe(60_000);
  expect(await second.leader("/l")).toEqual({ name: "order 7", token: lock.token });
  await second.put("/paid", "1", { fence: lock });
  expect(await second.releaseLock(lock)).toBe(true);
  expect((await waiting).token).toBeGreaterThan(lock.token);
  await expect(second.put("/paid", "2", { fence: lock })).rejects.toMatchObject({ code: "FENCED" });
});

it("a detached lock waits in the same queue as other locks, and can be tried", async () => {
  const node = await startNode();
  const client = await open(node);
  const held = await client.lock("/l");
  expect(await client.tryLockDetached("/l", 5_000)).toBeUndefined();
  const waiting = client.lockDetached("/l", 5_000);
  await eventually(() => node.store.entries.size === 2);
  // A waiter that dies must not block the queue for the lock's TTL.
  expect([...node.store.entries.values()].map(({ lease }) => lease)).toEqual([
    client.sessionId,
    client.sessionId,
  ]);
  await held.release();
  await waiting;
  expect(await client.tryLock("/l")).toBeUndefined();
});

it.each(["expired", "was broken"])("renewLock rejects a lock that %s", async (how) => {
  const node = await startNode();
  const client = await open(node);
  const lock = await client.lockDetached("/l", 5_000);
  if (how === "expired") await node.store.endLease(lock.lease);
  else await client.delete("/l", { recursive: true });
  await expect(client.renewLock(lock)).rejects.toMatchObject({ code: "FENCED" });
});

it("lockDetached leaves nothing behind if the lease is refused", async () => {
  const node = await startNode();
  const client = await open(node);
  node.onOperation = ({ operation }) =>
    operation.case === "grant" ? { kind: "answer", code: ErrorCode.LEASES_EXCEEDED } : { kind: "serve" };
  await expect(client.lockDetached("/l", 5_000)).rejects.toMatchObject({ code: "LEASES_EXCEEDED" });
  expect(node.store.entries.size).toBe(0);
});

it("lockDetached fails if the lock is broken before it moves to its lease", async () => {
  const node = await startNode();
  const client = await open(node);
  node.watches.withholdsEvents = true;
  node.onOperation = ({ operation }) => {
    if (operation.case === "put") for (const path of node.store.entries.keys()) void node.store.delete(path);
    return { kind: "serve" };
  };
  await expect(client.lockDetached("/l", 5_000)).rejects.toMatchObject({ code: "FENCED" });
  expect(node.store.entries.size).toBe(0);
});

it("releases a detached lock by its key and token, and no other lock", async () => {
  const client = await open(await startNode());
  const { key, token, lease } = await client.lockDetached("/l", 60_000);
  expect(await client.releaseLock({ key, token: token + 1 })).toBe(false);
  expect(await client.releaseLock({ key, token })).toBe(true);
  expect(await client.leaseStatus(lease)).toBeUndefined();
  const next = await client.lock("/l");
  expect(await client.releaseLock({ key, token })).toBe(false);
  await expect(client.releaseLock({ key, token: next.token })).rejects.toThrow("not that of a detached lock");
  await client.put("/a", "", { fence: next });
});

it("a detached lock gets no lease before it is acquired, which could expire or be left behind", async () => {
  const node = await startNode();
  const client = await open(node);
  const [answers, abort] = [Promise.withResolvers(), new AbortController()];
  node.answersAfter = answers.promise;
  const acquiring = client.lockDetached("/l", 5_000, { signal: abort.signal });
  await eventually(() => node.store.entries.size === 1);
  abort.abort();
  await expect(acquiring).rejects.toMatchObject({ code: "CANCELLED" });
  const leases = [...node.store.leases];
  answers.resolve();
  expect(leases).toEqual([client.sessionId]);
  await eventually(() => node.store.entries.size === 0);
});
