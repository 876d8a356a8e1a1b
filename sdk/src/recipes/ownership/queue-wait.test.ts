import { describe, expect, it } from "vitest";
import { ErrorCode, LockKind } from "#proto";
import { eventually, sleep } from "../../../../test/eventually.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

/** Longer than any test, so a call that waits this long fails its test. */
const NEVER_MS = 600_000;

/** Starts a node that ignores the removal of queue entries until `serveRemovals` is called. */
async function withStalledRemovals(requestTimeoutMs = NEVER_MS) {
  const node = await startNode();
  const client = await open(node, { requestTimeoutMs });
  let removals = 0;
  node.onOperation = ({ operation }) => {
    if (operation.case !== "delete") return { kind: "serve" };
    removals += 1;
    return { kind: "ignore" };
  };
  return {
    node,
    client,
    entries: () => [...node.store.entries.keys()].filter((path) => path.startsWith("/invalid/")),
    removalSent: () => eventually(() => removals > 0),
    serveRemovals: () => {
      node.onOperation = () => ({ kind: "serve" });
      node.breakSessions();
    },
  };
}

/** Makes a call wait behind a holder of `queue`, which leaves at once. One other key stays in the way. */
async function behindHolder({ store }, queue, putObstacle, call) {
  const lease = await store.createSession(60_000);
  await store.put(queue, "", { sequential: true, lease });
  await putObstacle();
  return call(() => void store.endLease(lease)).catch(({ code }) => code);
}

const behindItem = (node, call) =>
  behindHolder(node, "/invalid", () => node.store.put("/invalid", "", { sequential: true }), call);

/** Calls that fail after their entries have been put. Each resolves with the error's code. */
const failures = {
  "a lock behind an ordinary sequential key": ({ node, client }, options) =>
    behindItem(node, (onWait) => client.lock("/invalid", { ...options, onWait })),
  "a lockAll behind an ordinary sequential key": ({ node, client }, options) =>
    behindItem(node, (onWait) => client.lockAll(["/invalid"], { ...options, onWait })),
  "a semaphore that an etcd client joins": ({ node, client }, options) =>
    behindHolder(
      node,
      "/invalid/held",
      () => undefined,
      async (release) => {
        const lease = await node.store.createSession(60_000);
        const onWait = () => node.store.put(`/invalid/${lease.toString(16)}`, "", { lease }).then(release);
        return client.semaphore("/invalid", 1, { ...options, onWait });
      },
    ),
};

describe.each(Object.entries(failures))("%s", (_name, fail) => {
  it("rejects only after its entry has been removed", async () => {
    const stalled = await withStalledRemovals();
    const outcome = fail(stalled, {});
    await stalled.removalSent();
    expect(await Promise.race([outcome, sleep(50).then(() => "pending")])).toBe("pending");
    stalled.serveRemovals();
    expect(await outcome).toBe("INVALID_ARGUMENT");
    expect(stalled.entries()).toHaveLength(1);
  });

  it("reports its error at its timeout if the removal gets no response", async () => {
    expect(await fail(await withStalledRemovals(), { timeoutMs: 500 })).toBe("INVALID_ARGUMENT");
  });

  it("reports its error when it is aborted during the removal", async () => {
    const stalled = await withStalledRemovals();
    const stop = new AbortController();
    const outcome = fail(stalled, { signal: stop.signal });
    await stalled.removalSent();
    stop.abort();
    expect(await outcome).toBe("INVALID_ARGUMENT");
  });

  it("waits for the removal no longer than the request timeout", async () => {
    expect(await fail(await withStalledRemovals(500), {})).toBe("INVALID_ARGUMENT");
  });
});

it("a lock that times out or is aborted does not wait for the removal of its entry", async () => {
  const { client } = await withStalledRemovals();
  await client.lock("/held");
  await expect(client.lock("/held", { timeoutMs: 100 })).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
  const signal = AbortSignal.timeout(100);
  await expect(client.lock("/held", { signal })).rejects.toMatchObject({ code: "CANCELLED" });
});

it("a trySemaphore without a response gives up after one request timeout, and its permit is released", async () => {
  const node = await startNode();
  const client = await open(node, { requestTimeoutMs: 2_000 });
  const answers = Promise.withResolvers<void>();
  node.answersAfter = answers.promise;
  const beganMs = performance.now();
  await expect(client.trySemaphore("/permits", 1)).rejects.toThrow("not queued within 2 s");
  expect(performance.now() - beganMs).toBeLessThan(3_000);
  expect(node.store.entries.size).toBe(1);
  answers.resolve();
  await eventually(() => node.store.entries.size === 0);
});

it("a waiter whose watch ends with a temporary error is still notified", async () => {
  const node = await startNode();
  const client = await open(node);
  const lock = await client.writeLock("/l");
  const reading = client.readLock("/l");
  const requests = () => node.watches.creates.filter(({ notifyAcquired }) => notifyAcquired);
  await eventually(() => requests().length === 1);
  node.watches.end(ErrorCode.OVERLOADED);
  await lock.release();
  expect((await reading).held).toBe(true);
  expect(requests().map(({ lock }) => lock.kind)).toEqual([LockKind.READ, LockKind.READ]);
});

it.each(
  Object.entries({
    lock: (client) => client.lock("/l"),
    tryLock: (client) => client.tryLock("/l"),
    readLock: (client) => client.readLock("/l"),
    semaphore: (client) => client.semaphore("/l", 1),
    campaign: (client) => client.campaign("/l", "ann"),
    lockAll: (client) => client.lockAll(["/l", "/m"]),
  }),
)("%s asks to finish the upgrade at a node that ignores `lock`, and leaves no entry", async (_name, take) => {
  const node = await startNode();
  const client = await open(node);
  node.onOperation = ({ operation }) => {
    if (operation.case === "put") operation.value.lock = undefined;
    return { kind: "serve" };
  };
  await expect(take(client)).rejects.toMatchObject({
    code: "INVALID_ARGUMENT",
    message: expect.stringMatching(/\/l: .* needs feature level 17: finish the upgrade/),
  });
  expect([...node.store.entries.keys()].filter((path) => path.startsWith("/l/"))).toEqual([]);
  await eventually(() => node.store.entries.size === 0);
});
