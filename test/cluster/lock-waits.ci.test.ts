import { hostname } from "node:os";
import { afterAll, beforeAll, expect, it } from "vitest";
import { connect, type Quorate } from "#sdk";
import { startCluster, type TestCluster } from "#testing";
import { eventually, eventuallyPasses } from "../eventually.ts";
import { collectWarnings } from "../warnings.ts";

const patient = { requestTimeoutMs: 60_000, sessionTtlMs: 120_000 };
const billing = { application: "billing", host: hostname(), pid: process.pid };

let cluster: TestCluster;
let holder: Quorate;
let other: Quorate;
beforeAll(async () => {
  cluster = await startCluster();
  holder = await connect(cluster.endpoints, { ...patient, applicationName: "billing" });
  other = await connect(cluster.endpoints, patient);
});
afterAll(async () => {
  await Promise.all([holder.close(), other.close()]);
  await cluster.close();
});

const brief = { timeoutMs: 100 };
/** A timeout leaves out what does not arrive promptly, so a busy machine needs several attempts. */
const timesOut = (call: () => Promise<unknown>, error: object) =>
  eventuallyPasses(() => expect(call()).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED", ...error }));

it("who and a timeout name the holder's process, and only who reads how long it has held the lock", async () => {
  const { token } = await holder.lock("/report", { value: "nightly" });
  for (const value of ["second", "third"]) holder.lock("/report", { value }).catch(() => undefined);
  await eventually(async () => (await other.who("/report")).waiters.length === 2);
  await using sessionless = await connect(cluster.endpoints, { session: false, requestTimeoutMs: 60_000 });
  const time = expect.stringMatching(/^20\d\d-/);
  const first = { state: "holds", token, client: billing, queuedAt: time, acquiredAt: time };
  expect(await sessionless.who("/report")).toEqual({
    holders: [{ ...first, name: "nightly" }],
    waiters: ["second", "third"].map((name) => expect.objectContaining({ name, acquiredAt: null })),
  });
  await timesOut(() => other.withLock("/report", () => 1, brief), {
    message: expect.stringMatching(
      /^\/report: not acquired within 100 ms: held by billing on .+ \(PID \d+\), 2 waiting$/,
    ),
    wait: {
      reason: "busy",
      key: "/report",
      holder: { ...first, queuedAt: null, acquiredAt: null },
      holding: 1,
      waiting: 2,
      isPartial: false,
    },
  });
  expect(await other.who("/nothing")).toEqual({ holders: [], waiters: [] });
  await expect(other.who("/report", { signal: AbortSignal.abort() })).rejects.toMatchObject({
    code: "CANCELLED",
  });
});

it("every kind of wait explains its timeout", async () => {
  await Promise.all([holder.readLock("/rw"), holder.readLock("/rw"), holder.semaphore("/sem", 1)]);
  await Promise.all([holder.campaign("/election", "ann"), holder.lockDetached("/detached", 600_000)]);
  const busy = (key: string, holder: object, text: string) => ({
    wait: { reason: "busy", key, holder, waiting: 0 },
    message: expect.stringContaining(text),
  });
  await timesOut(() => other.writeLock("/rw", brief), busy("/rw", { state: "holds" }, ") and by 1 more"));
  await timesOut(() => other.semaphore("/sem", 1, brief), busy("/sem", { state: "holds" }, "billing"));
  await timesOut(
    () => other.campaign("/election", "ben", brief),
    busy("/election", { client: billing }, "billing"),
  );
  await timesOut(() => other.lockAll(["/a", "/detached"], brief), {
    ...busy("/detached", { state: "holds" }, ""),
    // The lock's ten minutes have been running since the test began.
    message: expect.stringMatching(/: \/detached is held by a detached lock \([\d.]+ min left\)/),
  });
  await timesOut(
    () => holder.writeLock("/rw", brief),
    busy("/rw", {}, "held by another call of this client and by 1 more"),
  );
});

it("who shows a mutex that is named like an inner queue, and warns once that it may be one", async () => {
  const { codes, messages } = collectWarnings();
  await holder.writeLock("/book/read");
  await other.who("/book/read");
  expect(codes()).toEqual([]);
  for (const key of ["/jobs/held", "/files/read", "/files/write", "/jobs/turn"]) {
    const { token } = await holder.lock(key);
    await new Promise((onWait) => holder.lock(key, { onWait }).catch(() => undefined));
    expect(await other.who(key)).toMatchObject({ holders: [{ token }], waiters: [{ state: "waits" }] });
  }
  expect(codes()).toEqual(["QUORATE_AMBIGUOUS_LOCK_KEY"]);
  expect(messages()[0]).toContain("the semaphore /jobs,");
});

it("an etcd client that holds the lock is found behind a long queue", async () => {
  const { id } = await holder.grantLease(600_000);
  await holder.put(`/etcd/${id.toString(16)}`, "", { lease: id });
  for (let count = 0; count < 50; count += 1) holder.lock("/etcd").catch(() => undefined);
  await eventually(async () => (await other.who("/etcd")).waiters.length === 50);
  await timesOut(() => other.lock("/etcd", brief), {
    message: expect.stringContaining(`held by etcd lease ${id.toString(16)}, at least 32 waiting`),
    wait: { isPartial: true },
  });
});

it("a user sees only the locks that it may read, with the processes of other users in them", async () => {
  await using secured = await startCluster();
  await using open = await connect(secured.endpoints, patient);
  const { token: rootToken } = await open.auth.enable();
  await using root = await connect(secured.endpoints, { ...patient, token: rootToken });
  await root.auth.setRole("shop", {
    rules: [{ rights: ["read", "write", "watch", "delete"], path: "/shop", recursive: true }],
  });
  await root.auth.setUser("ann", ["shop"]);
  await using ann = await connect(secured.endpoints, {
    ...patient,
    token: (await root.auth.createToken("ann")).secret,
  });
  await Promise.all([root.writeLock("/shop/a"), root.lock("/secret")]);
  await expect(ann.who("/secret")).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
  expect((await ann.who("/shop/a")).holders).toMatchObject([
    { state: "holds", client: { pid: process.pid } },
  ]);
  await timesOut(() => ann.readLock("/shop/a", brief), {
    message: expect.stringContaining(`(PID ${process.pid})`),
    wait: { reason: "busy" },
  });
  const locks = ann.lockManager("/shop");
  expect(await locks.request("a", { ifAvailable: true }, (lock) => lock)).toBeNull();
  expect((await locks.request("b", { ifAvailable: true }, () => locks.query())).held).toHaveLength(2);

  // She may not read the leases of these locks.
  const [detached, held] = [await root.lockDetached("/shop/c", 60_000), await root.lock("/shop/d")];
  expect(await ann.releaseLock({ key: detached.key, token: detached.token })).toBe(true);
  expect((await ann.who("/shop/c")).holders).toEqual([]);
  await expect(ann.releaseLock({ key: held.key, token: held.token })).rejects.toThrow(
    "not that of a detached",
  );
});
