import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, renameSync, utimesSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { connect, fenceGate, JobFailed, type Quorate } from "#sdk";
import { startCluster, type TestCluster } from "#testing";
import { root } from "../cli/cli-run.ts";
import { eventually } from "../eventually.ts";
import { allowWarnings } from "../warnings.ts";

// Tests of `quorate/testing`, the in-process cluster for users' tests.

const open: AsyncDisposable[] = [];

afterEach(async () => {
  for (const each of open.splice(0).reverse()) await each[Symbol.asyncDispose]();
});

async function start(...given: Parameters<typeof startCluster>): Promise<[TestCluster, Quorate]> {
  const cluster = await startCluster(...given);
  open.push(cluster);
  // A TTL long enough for a busy machine.
  const quorate = await connect(cluster.endpoints, { sessionTtlMs: 3_600_000 });
  open.push(quorate);
  return [cluster, quorate];
}

/** Starts a cluster in a child process, which then runs `then` instead of closing it. */
function run(then: string): SpawnSyncReturns<string> {
  const program = `import { startCluster } from "quorate/testing"; await startCluster(); ${then}`;
  return spawnSync(process.execPath, ["--input-type=module", "--eval", program], {
    cwd: root,
    encoding: "utf8",
  });
}

/** Lists the temporary cluster folders that belong to a process. */
function foldersOf(pid: number): string[] {
  return ["/dev/shm", tmpdir()]
    .filter((parent) => existsSync(parent))
    .flatMap((parent) => readdirSync(parent).map((name) => join(parent, name)))
    .filter((folder) => new RegExp(`quorate-testing-\\d+-${pid}-`).test(folder));
}

describe("a cluster in the process of a test", () => {
  it("the test cluster serves requests without loading native code", async () => {
    const [, quorate] = await start();
    await using lock = await quorate.lock("/lock");
    const { revision } = await quorate.put("/a", "1", { fence: lock });
    expect(await quorate.get("/a")).toMatchObject({ modRevision: revision });
    expect(await quorate.until("/a", (entry) => entry?.text() === "1")).toBeDefined();
    const bundle = readFileSync(join(import.meta.dirname, "../../dist/sdk/in-process.js"), "utf8");
    expect(bundle).not.toContain('"better-sqlite3');
  });

  it("the test cluster keeps writes across dropped connections and lost responses", async () => {
    const [cluster, quorate] = await start();
    await quorate.put("/n", "0");
    cluster.dropConnections();
    const count = () =>
      quorate.transact(async (tx) => tx.put("/n", String(Number((await tx.get("/n"))?.text()) + 1)));
    await count();
    await cluster.loseAnswers(count);
    expect(await quorate.get("/n")).toMatchObject({ version: 3 });
    cluster.reachable = false;
    expect(cluster.reachable).toBe(false);
    await expect(quorate.get("/n", { timeoutMs: 200 })).rejects.toMatchObject({ outcome: "did-not-happen" });
    cluster.reachable = true;
    expect((await quorate.get("/n"))?.text()).toBe("2");
  });

  it("the test cluster works with fake timers", async () => {
    const [, quorate] = await start({ nodes: 3 });
    vi.useFakeTimers();
    try {
      await quorate.put("/a", "1");
      expect((await quorate.get("/a"))?.text()).toBe("1");
    } finally {
      vi.useRealTimers();
    }
  });

  it("the test cluster rejects invalid arguments", async () => {
    const wrong = (options: string): Promise<TestCluster> => startCluster(JSON.parse(options));
    for (const options of ['{"node":3}', '{"nodes":2}', '{"nodes":0}', "3", "null"]) {
      await expect(async () => wrong(options)).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
    }
    const [cluster] = await start();
    for (const ms of [Number.POSITIVE_INFINITY, Number.NaN, -1]) {
      await expect(cluster.advance(ms)).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
      expect(() => (cluster.delayMs = ms)).toThrow(/cluster\.delayMs: expected/);
    }
    expect([cluster.reachable, cluster.delayMs]).toEqual([true, 0]);
  });

  it("the test cluster adds the configured latency", async () => {
    const [cluster, quorate] = await start();
    await quorate.get("/a");
    cluster.delayMs = 100;
    const beganMs = performance.now();
    await quorate.get("/a");
    expect(performance.now() - beganMs).toBeGreaterThan(190);
  });

  it("in-flight requests keep their order when the latency is reduced", async () => {
    const [cluster, quorate] = await start();
    const numbers = Array.from({ length: 40 }, (_, n) => String(n));
    const watch = quorate.watch("/n", { initial: true, progress: true });
    await watch.next();
    for (const n of numbers) {
      cluster.delayMs = Number(n) % 2 === 0 ? 30 : 0;
      quorate.put("/n", n).catch(() => undefined);
      // Yield, so that the next request is sent in a separate message.
      await new Promise((resolve) => setImmediate(resolve));
    }
    const seen: string[] = [];
    for await (const event of watch) {
      if (event.kind === "put") seen.push(event.entry?.text() ?? "");
      if (seen.at(-1) === numbers.at(-1)) break;
    }
    expect(seen).toEqual(numbers);
  });

  it("the test cluster expires a session on request, and unrenewed leases when its clock advances", async () => {
    allowWarnings("QUORATE_SESSION_EXPIRED");
    const [cluster, quorate] = await start();
    const { id } = await quorate.grantLease(60_000);
    await quorate.put("/leased", "1", { lease: id });
    await cluster.advance(50_000);
    expect(await quorate.get("/leased")).toBeDefined();
    await cluster.advance(11_000);
    expect(await quorate.get("/leased")).toBeUndefined();
    const lock = await quorate.lock("/lock");
    await cluster.expireSession(quorate.sessionId);
    await eventually(() => lock.signal.aborted, "the owner to be told");
  });

  it("runJob runs a job that was just started, waits for each run, and reports its failure", async () => {
    const [cluster, quorate] = await start();
    let runs = 0;
    const work = async (): Promise<void> => {
      await quorate.put("/report", "1");
      runs += 1;
      if (runs === 2) throw new JobFailed("no data");
    };
    const job = quorate.everyCron("/nightly", "0 0 3 1 1 * 2099", work, { onFailure() {} });
    await cluster.runJob("/nightly");
    expect(runs).toBe(1);
    await expect(cluster.runJob("/nightly")).rejects.toMatchObject({
      code: "JOB_FAILED",
      message: expect.stringContaining("no data"),
    });
    await cluster.runJob("/nightly");
    expect(runs).toBe(3);
    await quorate.close();
    await job;
  });

  it("runJob rejects a key that is not a job", async () => {
    const [cluster] = await start();
    await expect(cluster.runJob("/mistyped")).rejects.toThrow("/mistyped is not a job");
  });

  it("only advanceMessages makes a delayed message due, also for a receiver that already waits", async () => {
    const [cluster, quorate] = await start();
    const mail = quorate.queue("/mail");
    await mail.send("soon", { delayMs: 25_000 });
    await mail.send("later", { delayMs: 3_600_000 });
    await cluster.advance(25_000);
    const received = mail.receive({ timeoutMs: 15_000 });
    expect(await mail.count()).toMatchObject({ delayed: 2 });
    cluster.advanceMessages(1_800_000);
    expect((await received).text()).toBe("soon");
    expect(await mail.count()).toMatchObject({ delayed: 1 });
  });

  it("the test cluster simulates a full store regardless of its contents, and recovers immediately", async () => {
    const [cluster, quorate] = await start();
    for (let round = 1; round <= 2; round += 1) {
      for (let n = 0; n < 20; n += 1) await quorate.put("/a", "x".repeat(5_000));
      await cluster.fillSpace();
      await expect(quorate.put("/a", "x".repeat(5_000))).rejects.toMatchObject({ code: "SPACE_EXCEEDED" });
      await cluster.freeSpace();
      for (let n = 0; n < 5; n += 1) await quorate.put("/a", "x".repeat(5_000));
    }
  });

  it("repeated writes do not fill the test cluster", async () => {
    const [, quorate] = await start();
    await Promise.all(Array.from({ length: 3_000 }, () => quorate.put("/a", "x".repeat(1_000))));
    for (let n = 0; n < 30; n += 1) await quorate.put("/a", "x".repeat(900_000));
  });

  it("a three-node test cluster supports leader changes", async () => {
    const [cluster, quorate] = await start({ nodes: 3 });
    const leader = async () => (await quorate.members()).find((member) => member.leader)?.name;
    const before = await leader();
    await cluster.changeLeader();
    await eventually(async () => ![before, undefined].includes(await leader()), "another leader");
    await quorate.put("/a", "1");
  });

  it("the test cluster leaves no files when its process exits without closing it", () => {
    const { pid, status, stderr } = run("process.exit();");
    expect([status, stderr, foldersOf(pid)]).toEqual([0, "", []]);
  });

  it("the test cluster removes files left by killed processes, and eventually those from other containers", async () => {
    const killed = run('process.kill(process.pid, "SIGKILL");');
    expect(foldersOf(killed.pid)).toHaveLength(1);
    const { pid } = run('process.kill(process.pid, "SIGKILL");');
    expect(foldersOf(killed.pid)).toEqual([]);
    const [left = ""] = foldersOf(pid);
    const elsewhere = left.replace(/-testing-\d+-/, "-testing-1-");
    renameSync(left, elsewhere);
    await start();
    expect(foldersOf(pid)).toEqual([elsewhere]);
    const twoHoursAgo = Date.now() / 1_000 - 7_200;
    utimesSync(elsewhere, twoHoursAgo, twoHoursAgo);
    await start();
    expect(foldersOf(pid)).toEqual([]);
  });

  it("the test cluster elects a different leader each time a leader change is requested", async () => {
    const [cluster] = await start({ nodes: 3 });
    for (let n = 0; n < 20; n += 1) await cluster.changeLeader();
  });
});

it("expires a key with a TTL when the clock is advanced", async () => {
  const [cluster, quorate] = await start();
  await quorate.put("/cooldown", "", { ttlMs: 60_000 });
  await cluster.advance(20_000);
  expect(await quorate.get("/cooldown")).toBeDefined();
  await cluster.advance(41_000);
  expect(await quorate.get("/cooldown")).toBeUndefined();
});

it.each([1, 3] as const)(
  "advances %i servers by a day, and expires only what nobody renews",
  async (nodes) => {
    const [cluster, quorate] = await start({ nodes });
    const [lock, renewed] = [await quorate.lock("/lock"), await quorate.lease(60_000)];
    await quorate.put("/keys/renewed", "", { lease: renewed });
    await quorate.put("/keys/abandoned", "", { lease: await quorate.grantLease(60_000) });
    await Promise.all(
      Array.from({ length: 500 }, (_, n) => quorate.put(`/keys/${n}`, "", { ttlMs: 3_600_000 })),
    );
    await quorate.put("/keys/two-days", "", { ttlMs: 2 * 86_400_000 });
    const left = async () => (await quorate.list("/keys")).nodes.map(({ path }) => path);
    await cluster.advance(86_400_000);
    expect(await left()).toEqual(["/keys/renewed", "/keys/two-days"]);
    if (nodes > 1) await cluster.changeLeader();
    await cluster.advance(86_400_000);
    expect(await left()).toEqual(["/keys/renewed"]);
    await quorate.put("/a", "", { fence: lock });
  },
);

it("advance expires the session of a client that is cut off, and leaves other clusters alone", async () => {
  allowWarnings("QUORATE_SESSION_EXPIRED");
  const [[cluster, quorate], [, elsewhere]] = [await start(), await start()];
  const lock = await quorate.lock("/lock");
  await elsewhere.put("/a", "", { ttlMs: 600_000 });
  cluster.reachable = false;
  await cluster.advance(86_400_000);
  cluster.reachable = true;
  await eventually(() => lock.signal.aborted, "the owner to be told");
  expect(await elsewhere.get("/a")).toBeDefined();
});

it("a fence gate says that a new cluster has restarted its tokens", () => {
  const check = () => fenceGate.check({ key: "/lock", token: 2 }, []);
  expect(check).toThrow(/new cluster starts its tokens again/);
  // In production, a reader who emptied the table would remove the protection.
  expect(check).not.toThrow(/empty|delete/i);
});

it("lockAll sends its requests for 100 free keys without waiting for a response", async () => {
  const [cluster, quorate] = await start();
  const keys = Array.from({ length: 100 }, (_, n) => `/items/${n}`);
  // One round trip for each key would take 50 s.
  cluster.delayMs = 250;
  const { locks } = await quorate.lockAll(keys, { timeoutMs: 20_000 });
  cluster.delayMs = 0;
  expect(locks).toHaveLength(100);
});

it("lockAll acquires keys that have a value, or data below them", async () => {
  const [, quorate] = await start();
  for (const path of ["/items/a", "/items/b/data"]) await quorate.put(path, "data");
  const keys = ["/items/a", "/items/b", "/items/c"];
  expect((await quorate.lockAll(keys)).locks.map(({ key }) => key)).toEqual(keys);
});

it("advance spares a session and a lease whose grants are under way", async () => {
  const [cluster, quorate] = await start();
  const leases = async () => (await Array.fromAsync(quorate.leases())).length;
  for (const grant of [() => connect(cluster.endpoints), () => quorate.lease(60_000)]) {
    const before = await leases();
    cluster.delayMs = 100;
    let isGranted = false;
    const granting = grant().finally(() => {
      isGranted = true;
    });
    while (!isGranted) await cluster.advance(120_000);
    cluster.delayMs = 0;
    await using _ = await granting;
    expect(await leases()).toBe(before + 1);
  }
});

it("the error of an unreachable cluster names the application's call, and only once", async () => {
  const [cluster, quorate] = await start();
  const [lease, options] = [await quorate.lease(600_000), { timeoutMs: 300 }];
  const brief = await connect(cluster.endpoints, { sessionTtlMs: 600_000, requestTimeoutMs: 1_000 });
  open.push(brief);
  cluster.reachable = false;
  const calls = {
    lease: quorate.lease(60_000, options),
    "lease.revoke": lease.revoke(options),
    walk: quorate.walk("/a", options).next(),
    "queue.send": brief.queue("/mail").send(""),
  };
  const errors = await Promise.all(Object.values(calls).map((call) => call.catch((error) => error)));
  cluster.reachable = true;
  for (const [at, name] of Object.keys(calls).entries()) {
    expect(errors[at].message.startsWith(name), errors[at].message).toBe(true);
    expect(errors[at].message).not.toMatch(/ (lease|revoke|list|stat): /);
  }
});
