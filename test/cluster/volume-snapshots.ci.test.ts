import { cpSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";
import { waitForReadiness } from "./readiness.ts";
import { runServer, withFlags } from "./server-run.ts";

const run = (cluster: LocalCluster, ...args: string[]) =>
  cli([...args, "--endpoints", cluster.endpoints.join()]);

/** Copies a running node's directory as it is at one instant. */
function snapshot(cluster: LocalCluster, index: number): string {
  const copy = join(cluster.dir, `snapshot-${index}`);
  cluster.signal(index, "SIGSTOP");
  cpSync(cluster.node(index).dataDir, copy, { recursive: true });
  cluster.signal(index, "SIGCONT");
  return copy;
}

function restore(cluster: LocalCluster, index: number, copy: string): void {
  rmSync(cluster.node(index).dataDir, { recursive: true });
  renameSync(copy, cluster.node(index).dataDir);
  cluster.launch(index);
}

/** Writes keys, and waits until every node has applied them. */
async function write(cluster: LocalCluster, count: number): Promise<void> {
  await using quorate = await cluster.connect({ session: false });
  for (let at = 0; at < count; at++) await quorate.put(`/key/${at}`, "value");
  await cluster.waitForAgreement();
}

it("a snapshot of a running member stops itself, and not the member", async () => {
  await using cluster = await LocalCluster.start();
  await write(cluster, 1);
  const free = "127.0.0.1:0";
  const listening = { "client-listen": free, "peer-listen": free, "http-listen": free };
  const copy = await runServer(
    withFlags(cluster.flags(1), { ...listening, "data-dir": snapshot(cluster, 1) }),
  );
  expect(copy).toMatchObject({ code: 2, stderr: expect.stringContaining("already connected") });
  expect(await run(cluster, "member", "check", "--for", "delete", "--wait", "30s")).toMatchObject({
    code: 0,
    stdout: "the data of any one member can be deleted now\n",
  });
});

it("a follower that is restored from a snapshot stops for good, and only its data may be deleted", async () => {
  await using cluster = await LocalCluster.start({
    flags: ["--election-timeout-ms", "5000"],
    defaultTimeouts: true,
  });
  const leader = await cluster.waitForLeader();
  const index = (leader + 1) % cluster.size;
  const copy = snapshot(cluster, index);
  await write(cluster, 3);
  await cluster.kill(index);
  restore(cluster, index, copy);
  expect(await cluster.waitForEnd(index)).toBe(2);
  expect(cluster.log(index)).toMatch(/lacks log entry.*restored from a snapshot.*quorate member check/);
  expect((await runServer(cluster.flags(index))).code).toBe(2);
  const check = (at: number, wait: string) =>
    run(cluster, "member", "check", cluster.node(at).name, "--for", "delete", "--wait", wait);
  expect((await check(index, "30s")).code).toBe(0);
  expect(await check(leader, "1s")).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("only 1 of 3"),
  });
});

it("a node whose peers are restored from older snapshots keeps running, and doctor explains it", async () => {
  await using cluster = await LocalCluster.start({ defaultTimeouts: true });
  await write(cluster, 1);
  const copies = [0, 1].map((index) => snapshot(cluster, index));
  await write(cluster, 20);
  // Stopped first, so that it records no start of the others that their snapshots lack.
  await cluster.shutDown(2);
  await Promise.all([cluster.kill(0), cluster.kill(1)]);
  for (const [index, copy] of copies.entries()) restore(cluster, index, copy);
  await waitForReadiness(cluster, 0);
  cluster.launch(2);
  const explained = /n3: it holds committed entries that the leader lacks/;
  await eventually(async () => explained.test((await run(cluster, "doctor")).stdout), "doctor's finding");
  expect((await run(cluster, "member", "check", "n3", "--for", "delete")).code).toBe(1);
  expect(await run(cluster, "member", "check", "n9")).toMatchObject({ code: 2, stdout: "" });
  expect((await run(cluster, "put", "/served", "yes")).code).toBe(0);
  expect((await cluster.answer(2)).keyCount).toBe(20);
});

it("a node with an empty directory forms no cluster with --initial-cluster-state existing", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  const existing = ["--initial-cluster-state", "existing"];
  const { dataDir } = cluster.node(0);
  await cluster.shutDown(0);
  cluster.launch(0, existing);
  await waitForReadiness(cluster, 0);
  await cluster.shutDown(0);
  rmSync(dataDir, { recursive: true });
  expect(await runServer([...cluster.flags(0), ...existing])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("forbids a new cluster"),
  });
  cluster.launch(0, [...existing, "--auto-replace", "on"]);
  await eventually(
    () => cluster.log(0).includes("runbook restore-backup"),
    () => `the node to wait: ${cluster.node(0).crash ?? cluster.logEnds()}`,
  );
  expect(readdirSync(dataDir)).toEqual([]);
});
