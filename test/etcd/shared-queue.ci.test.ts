import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { connect, Fenced, type Quorate } from "#sdk";
import { cli } from "../cli/cli-run.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventuallyPasses } from "../eventually.ts";

let cluster: LocalCluster;
let quorate: Quorate;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1, etcd: true });
  quorate = await connect(cluster.endpoints, { sessionTtlMs: 60_000, requestTimeoutMs: 30_000 });
});

afterAll(async () => {
  await quorate?.close();
  await cluster?.[Symbol.asyncDispose]();
});

interface Response {
  readonly ID?: string;
  readonly key?: string;
  readonly grantedTTL?: string;
  readonly succeeded?: boolean;
  readonly kv?: { readonly value: string };
  readonly leader?: { readonly rev: string; readonly lease: string };
}

async function etcd(call: string, body: object, signal?: AbortSignal): Promise<Response> {
  const request = { method: "POST", body: JSON.stringify(body), signal: signal ?? null };
  const response = await fetch(`http://${cluster.etcdEndpoint(0)}/v3/${call}`, request);
  expect(response.status).toBe(200);
  return (await response.json()) as Response;
}

const newLease = async () => (await etcd("lease/grant", { TTL: 300 })).ID;

/** Acquires a lock through etcd's Lock service. */
async function etcdLock(name: string, lease?: string, signal?: AbortSignal) {
  const { key = "" } = await etcd(
    "lock/lock",
    { name: btoa(name), lease: lease ?? (await newLease()) },
    signal,
  );
  const token = (await quorate.get(atob(key)))?.createRevision ?? 0;
  return { key: name, token, release: async () => void (await etcd("lock/unlock", { key })) };
}

async function queued(key: string, count: number): Promise<void> {
  const length = async () => (await quorate.list(key, { recursive: true })).nodes.length;
  await eventuallyPasses(async () => expect(await length()).toBe(count));
}

/** Returns an `onWait` listener and a promise that resolves when it is called. */
function firstWait() {
  let onWait = (): void => undefined;
  const promise = new Promise<string>((resolve) => {
    onWait = () => resolve("waits");
  });
  return { onWait, promise };
}

async function states(key: string): Promise<string[]> {
  const { stdout } = await cli(["who", key, "--output", "json", "--endpoints", cluster.endpoints.join()]);
  const { contenders } = JSON.parse(stdout) as { contenders: { state: string }[] };
  return contenders.map(({ state }) => state);
}

describe("clients of both APIs", () => {
  it("clients of both APIs get a lock in request order, with increasing tokens that work as fences", async () => {
    const order: number[] = [];
    const waiting = [];
    for (const [at, api] of ["etcd", "sdk", "sdk", "etcd", "etcd", "sdk"].entries()) {
      const lock = api === "sdk" ? quorate.lock("/fifo") : etcdLock("/fifo");
      waiting.push(lock.finally(() => order.push(at)));
      await queued("/fifo", at + 1);
    }
    expect(await states("/fifo")).toEqual(["holds", "waits", "waits", "waits", "waits", "waits"]);
    let last = 0;
    for (const [at, next] of waiting.entries()) {
      const lock = await next;
      const fence = { key: lock.key, token: lock.token };
      expect(lock.token).toBeGreaterThan(last);
      last = lock.token;
      expect(await quorate.tryLock("/fifo")).toBeUndefined();
      expect((await quorate.leader("/fifo"))?.token).toBe(lock.token);
      await quorate.put("/fifo-data", "", { fence });
      expect(order).toHaveLength(at + 1);
      await lock.release();
      await expect(quorate.put("/fifo-data", "", { fence })).rejects.toBeInstanceOf(Fenced);
    }
    expect(order).toEqual([0, 1, 2, 3, 4, 5]);
  });

  it("an SDK client waits for an etcd holder whose entry sorts after many other keys", async () => {
    const holder = await etcdLock("/crowded");
    await Promise.all(Array.from({ length: 1_200 }, (_, at) => quorate.put(`/crowded/1-${at}`, "")));
    const waits = firstWait();
    const next = quorate.lock("/crowded", { onWait: waits.onWait });
    expect(await Promise.race([waits.promise, next])).toBe("waits");
    expect((await quorate.leader("/crowded"))?.token).toBe(holder.token);
    await holder.release();
    await (await next).release();
  });

  it("a read-write lock treats an etcd contender as a writer", async () => {
    const first = await quorate.readLock("/rw");
    const theirs = etcdLock("/rw");
    await queued("/rw", 2);
    const waits = firstWait();
    const second = quorate.readLock("/rw", { onWait: waits.onWait });
    expect(await Promise.race([waits.promise, second])).toBe("waits");
    expect(await states("/rw")).toEqual(["holds", "waits", "waits"]);
    await first.release();
    const writer = await theirs;
    expect(await states("/rw")).toEqual(["holds", "waits"]);
    // No release request may be stored below an etcd client's entry: it would outlive the entry and block
    // later waiters.
    await quorate.requestRelease("/rw");
    await queued("/rw", 2);
    await writer.release();
    await (await second).release();
  });

  it("clients of both APIs see the same election leader", async () => {
    const name = btoa("/election");
    const { leader } = await etcd("election/campaign", { name, lease: await newLease(), value: btoa("go") });
    const campaign = quorate.campaign("/election", "node");
    await queued("/election", 2);
    const leaders = quorate.observe("/election");
    expect((await leaders.next()).value).toEqual({ name: "go", token: Number(leader?.rev) });
    await etcd("election/resign", { leader });
    await using leadership = await campaign;
    expect((await leaders.next()).value).toEqual({ name: "node", token: leadership.token });
    expect((await etcd("election/leader", { name })).kv?.value).toBe(btoa("node"));
    await leaders.return();
  });

  it("a plain sequential put, as used by released SDKs, never overtakes an etcd holder", async () => {
    const holder = await etcdLock("/old");
    const enter = () => quorate.put("/old", "", { sequential: true, lease: "session" });
    await expect(enter()).rejects.toThrow(/an etcd client holds or waits for "\/old".*upgrade the client/);
    await holder.release();
    await enter();
  });
});

describe("etcd's Lock and Campaign", () => {
  it("Lock and Campaign grant a 60-second lease to a call without one", async () => {
    await etcd("lock/lock", { name: btoa("/leaseless/lock") });
    expect(await quorate.tryLock("/leaseless/lock")).toBeUndefined();
    const { leader } = await etcd("election/campaign", { name: btoa("/leaseless/election") });
    expect((await etcd("lease/timetolive", { ID: leader?.lease })).grantedTTL).toBe("60");
  });

  it("Lock and Campaign remove the entry of a cancelled call", async () => {
    await etcdLock("/cancelled");
    const cancel = new AbortController();
    const call = etcdLock("/cancelled", await newLease(), cancel.signal).catch(() => undefined);
    await queued("/cancelled", 2);
    cancel.abort();
    await call;
    await queued("/cancelled", 1);
  });
});

/** Wins an election through the etcd API, and moves the leader key to a new lease. */
async function resumedLeader(name: string) {
  const { leader } = await etcd("election/campaign", {
    name: btoa(name),
    lease: await newLease(),
    value: btoa("A"),
  });
  const resumed = { ...leader, lease: await newLease() };
  await etcd("election/proclaim", { leader: resumed, value: btoa("resumed") });
  return { leader: resumed, fence: { key: name, token: Number(leader?.rev) } };
}

describe("an etcd leader", () => {
  it("an etcd election leader stays leader after switching leases, and Proclaim without a lease ID keeps the new lease", async () => {
    const { leader, fence } = await resumedLeader("/resumed");
    const observed = quorate.observe("/resumed");
    expect((await observed.next()).value?.name).toBe("resumed");
    const rival = quorate.campaign("/resumed", "B");
    await queued("/resumed", 2);
    await etcd("election/proclaim", { leader: { ...leader, lease: "0" }, value: btoa("again") });
    expect((await observed.next()).value?.name).toBe("again");
    expect(await states("/resumed")).toEqual(["holds", "waits"]);
    await quorate.put("/data", "A", { fence });
    await etcd("lease/revoke", { ID: leader.lease });
    await (await rival).resign();
    await observed.return();
  });

  it("reports an etcd election leader whose lease ID is negative", async () => {
    await etcd("lease/grant", { ID: "-7", TTL: 300 });
    await etcd("election/campaign", { name: btoa("/negative"), lease: "-7", value: btoa("A") });
    const observed = quorate.observe("/negative");
    expect([await quorate.leader("/negative"), (await observed.next()).value]).toMatchObject([
      { name: "A" },
      { name: "A" },
    ]);
    await observed.return();
  });

  it("an etcd election leader keeps its fencing token after a restore, unless the election already has another leader", async () => {
    const [kept, lost] = [await resumedLeader("/kept"), await resumedLeader("/lost")];
    const file = join(cluster.dir, "backup");
    expect((await cli(["backup", "create", file], cluster)).code).toBe(0);
    await using target = await LocalCluster.start({ nodes: 1 });
    await using client = await target.connect({ sessionTtlMs: 60_000 });
    await client.raiseRevision(1_000_000);
    await client.campaign("/lost", "B");
    for (const _attempt of [1, 2]) {
      expect((await cli(["backup", "restore", file, "--force"], target)).code).toBe(0);
      expect(await client.leader("/kept")).toEqual({ name: "resumed", token: kept.fence.token });
      await client.put("/data", "A", { fence: kept.fence });
      expect((await client.leader("/lost"))?.name).toBe("B");
      expect(await client.leaseStatus(Number(lost.leader.lease))).toBeUndefined();
    }
  });
});

it("an ordinary leased key with a hexadecimal name is not treated as an election candidate", async () => {
  for (const _version of [1, 2]) await quorate.put("/workers/1", "data", { lease: Number(await newLease()) });
  await using _leadership = await quorate.campaign("/workers", "B");
  expect((await etcd("election/leader", { name: btoa("/workers") })).kv?.value).toBe(btoa("B"));
});

it("the CLI warns about a lock name with a trailing slash, and rejects it while etcd clients use that name", async () => {
  const lock = ["lock", "/slash/", "--", "true"];
  expect(await cli(lock, cluster)).toMatchObject({ code: 0, stderr: expect.stringContaining("warning") });
  await etcd("lock/lock", { name: btoa("/slash/"), lease: await newLease() });
  for (const args of [lock, ["elect", "/slash/"], ["who", "/slash/"]]) {
    expect(await cli(args, cluster)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("etcd:/slash/"),
    });
  }
  expect((await cli(["who", "etcd:/slash/"], cluster)).code).toBe(0);
});
