import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { EtcdClient } from "../etcd/etcd-client.ts";
import { eventually, sleep, WAIT_TIMEOUT_MS } from "../eventually.ts";
import { Database } from "./database.test-support.ts";
import { FaultyDisk } from "./faulty-disk.ts";
import { LocalCluster } from "./local-cluster.ts";

const LARGE = new Uint8Array(2 ** 20);
const CLIENT = { session: false, requestTimeoutMs: WAIT_TIMEOUT_MS } as const;

describe.runIf(process.platform === "linux")("with faults in its real files", () => {
  let folder: string;
  let env: NodeJS.ProcessEnv;

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "quorate-faults-"));
    env = FaultyDisk.environment(folder);
  });

  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it("a node survives a power loss after rewriting its state database, and after each log truncation", async () => {
    await using cluster = await LocalCluster.start({
      nodes: 1,
      env,
      flags: ["--log-entries-kept", "100"],
      defaultTimeouts: true,
    });
    const disk = new FaultyDisk(cluster.node(0));
    let written = 0;
    const writeUntilCut = async (): Promise<void> => {
      await using client = await cluster.connect(CLIENT);
      const { appliedIndex } = await cluster.answer(0);
      for (let put = 0; put < 120; put += 1) await client.put(`/k/${written++}`, "v".repeat(20 * put));
      await eventually(async () => (await cluster.answer(0)).logFirstIndex > appliedIndex + 10, "a cut");
    };
    const losePower = async (): Promise<void> => {
      await cluster.kill(0);
      disk.losePower();
      cluster.launch(0);
      await cluster.waitForLeader();
      await using client = await cluster.connect(CLIENT);
      for (let key = 0; key < written; key += 1)
        expect((await client.get(`/k/${key}`))?.text()).toBe("v".repeat(20 * (key % 120)));
    };
    await writeUntilCut();
    await cluster.shutDown(0);
    new Database(join(cluster.node(0).dataDir, "state.db")).exec("PRAGMA auto_vacuum = NONE; VACUUM").close();
    disk.trackSyncs();
    // A checkpoint would hide a missing sync of the rewritten file.
    const resume = disk.inject("sync-hangs", "state.db");
    cluster.launch(0);
    await cluster.waitForLeader();
    await cluster.kill(0);
    resume();
    expect(cluster.log(0)).toContain("rewriting state.db");
    await losePower();
    for (let round = 0; round < 2; round += 1) {
      await writeUntilCut();
      await losePower();
    }
  });

  it("a leader whose state writes stall transfers leadership, is reported to operators, and recovers", async () => {
    await using cluster = await LocalCluster.start({ env, defaultTimeouts: true });
    const leader = await cluster.waitForLeader();
    await using client = await cluster.connect({
      ...CLIENT,
      session: true,
      sessionTtlMs: 2 * WAIT_TIMEOUT_MS,
    });
    const page = async (path: string) =>
      (await fetch(`http://127.0.0.1:${cluster.node(leader).httpPort}${path}`)).text();
    const resume = new FaultyDisk(cluster.node(leader)).inject("sync-hangs", "state.db", "state.db-wal");
    await eventually(async () => {
      await client.put("/large", LARGE);
      return (await page("/readyz")).includes("state has stalled");
    }, "/readyz");
    await cluster.waitForLeader(leader);
    await client.put("/served", "1");
    const seconds = /^quorate_apply_pending_seconds (.+)$/m.exec(await page("/metrics"))?.[1];
    expect(Number(seconds)).toBeGreaterThanOrEqual(3);
    const doctor = await cli(["doctor", "--endpoints", cluster.endpoints.join(",")]);
    expect(doctor.stdout).toContain("has been waiting to be applied");
    resume();
    await cluster.waitForAgreement();
  });

  it("a leader that transfers leadership during a disk stall still acknowledges its committed writes", async () => {
    await using cluster = await LocalCluster.start({
      env,
      etcd: true,
      flags: ["--election-timeout-ms", "3000"],
      defaultTimeouts: true,
    });
    const leader = await cluster.waitForLeader();
    const client = new EtcdClient(cluster.etcdEndpoint(leader));
    onTestFinished(() => client.close());
    await client.call("put", { key: Buffer.from("/a") });
    const resume = new FaultyDisk(cluster.node(leader)).inject("sync-hangs", "log");
    const [put] = await Promise.all([
      client.call("put", { key: Buffer.from("/a"), prevKv: true }),
      cluster.waitForLeader(leader).then(resume),
    ]);
    expect(put.prevKv?.version).toBe(1n);
  });

  it("a disk read error is reported as a device failure, not as corruption", async () => {
    await using cluster = await LocalCluster.start({ nodes: 1, env, defaultTimeouts: true });
    await using client = await cluster.connect(CLIENT);
    for (let key = 0; key < 40; key += 1) await client.put(`/k/${key}`, LARGE);
    const ended = cluster.waitForEnd(0);
    new FaultyDisk(cluster.node(0)).inject("unreadable", "state.db", "state.db-wal");
    client.get("/k/0").catch(() => undefined);
    expect(await ended, cluster.log(0)).toBe(3);
    expect(cluster.log(0)).not.toContain("is damaged");
  });

  it("a node exits with code 3 when its disk fills while it copies the state for a snapshot", async () => {
    await using cluster = await LocalCluster.start({ nodes: 1, env, defaultTimeouts: true });
    await using client = await cluster.connect(CLIENT);
    const disk = new FaultyDisk(cluster.node(0));
    const resume = disk.inject("write-hangs", "backup.db");
    client
      .saveSnapshot()
      .next()
      .catch(() => undefined);
    await eventually(() => existsSync(join(cluster.node(0).dataDir, "backup.db")), "the copy");
    const ended = cluster.waitForEnd(0);
    disk.inject("full", "backup.db", "log");
    client.put("/a", "1", { timeoutMs: 5_000 }).catch(() => undefined);
    await eventually(() => cluster.log(0).includes("quorate server:"), "the exit to begin");
    // Give the shutdown time to reach the blocked worker thread before resuming it.
    await sleep(200);
    resume();
    expect(await ended).toBe(3);
  });
});
