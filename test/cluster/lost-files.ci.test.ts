import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { EtcdClient } from "../etcd/etcd-client.ts";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

const remove = (cluster: LocalCluster, index: number, file = "") =>
  rmSync(join(cluster.node(index).dataDir, file), { recursive: true, maxRetries: 5 });

async function noticed(cluster: LocalCluster, index: number): Promise<void> {
  await eventually(async () => (await cluster.answer(index)).filesLost, "the loss to be noticed");
  expect((await fetch(`http://127.0.0.1:${cluster.node(index).httpPort}/readyz`)).status).toBe(503);
  await eventually(() => cluster.log(index).includes("was deleted, moved or replaced"), "the advice");
}

async function backedUpKeys(cluster: LocalCluster): Promise<number> {
  const flags = ["--endpoints", cluster.endpoints.join(), "--output", "json"];
  const { code, stdout, stderr } = await cli(["backup", "create", join(cluster.dir, "backup"), ...flags]);
  expect(code, stderr).toBe(0);
  return JSON.parse(stdout).keys;
}

it("the only member rejects writes after losing its state file, is reported, and serves backups", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1, etcd: true });
  await using client = await cluster.connect({ session: false });
  const etcd = new EtcdClient(cluster.etcdEndpoint(0));
  onTestFinished(() => etcd.close());
  await client.put("/large", new Uint8Array(100_000), { lease: (await client.grantLease(600_000)).id });
  remove(cluster, 0, "state.db");
  await noticed(cluster, 0);
  await expect(etcd.call("deleteRange", { key: Buffer.from("/large") })).rejects.toThrow("UNAVAILABLE");
  await expect(client.addMember("n2", "127.0.0.1:1")).rejects.toThrow("has lost files");
  for (const target of [`--endpoints=${cluster.endpoints}`, `http://127.0.0.1:${cluster.node(0).httpPort}`])
    expect((await cli(["doctor", target])).stdout).toContain("files of its data directory were deleted");
  expect((await etcd.snapshot()).length).toBeGreaterThan(0);
  expect(await backedUpKeys(cluster)).toBe(1);
  expect(await cluster.shutDown(0)).toBe(0);
});

it("the only member survives needing a new log segment before it has noticed the loss", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using client = await cluster.connect({ session: false });
  const value = new Uint8Array(2 ** 20);
  for (let key = 0; key < 15; key++) await client.put(`/${key}`, value);
  remove(cluster, 0);
  client.put("/beyond-the-segment", value).catch(() => undefined);
  await noticed(cluster, 0);
  expect(await backedUpKeys(cluster)).toBe(15);
  expect(await cluster.shutDown(0)).toBe(0);
});

it("a file that cannot be written again is reported, and a stopping node makes its last repairs", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  const identity = join(cluster.node(0).dataDir, "identity.json");
  {
    await using client = await cluster.connect({ session: false });
    mkdirSync(`${identity}.new`);
    rmSync(identity);
    await eventually(() => cluster.log(0).includes("identity.json cannot be checked or written again"));
    const { code, stdout } = await cli(["doctor", `--endpoints=${cluster.endpoints}`, "--output", "json"]);
    expect(code).not.toBe(0);
    expect(stdout).toContain("identity.json cannot be checked or written again");
    await client.put("/kept", "1");
  }
  rmSync(`${identity}.new`, { recursive: true });
  remove(cluster, 0, "log/000000000001.log");
  expect(await cluster.shutDown(0)).toBe(0);
  expect(existsSync(identity)).toBe(true);
  cluster.launch(0);
  await using client = await cluster.connect({ session: false });
  expect((await client.get("/kept"))?.text()).toBe("1");
});

it("members without files leave the quorum for writes, but not the one for a backup", async () => {
  await using cluster = await LocalCluster.start();
  await using client = await cluster.connect();
  const first = await cluster.waitForLeader();
  const { dataDir } = cluster.node(first);
  renameSync(dataDir, `${dataDir}.moved`);
  await noticed(cluster, first);
  const leader = await cluster.waitForLeader(first);
  await client.put("/continued", "1");
  renameSync(`${dataDir}.moved`, dataDir);
  await cluster.waitForAgreement();

  const followers = [0, 1, 2].filter((index) => index !== leader);
  for (const index of followers) remove(cluster, index, "log");
  for (const index of followers) await noticed(cluster, index);
  // A delete, because a put could be rejected for lack of space.
  await expect(client.delete("/continued", { timeoutMs: 500 })).rejects.toThrow();
  remove(cluster, leader);
  await noticed(cluster, leader);
  expect(await backedUpKeys(cluster)).toBe(1);
  await Promise.all([0, 1, 2].map((index) => cluster.kill(index)));
});
