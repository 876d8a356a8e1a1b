import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { eventually, eventuallyPasses } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";
import { SmallDisk } from "./small-disk.ts";

let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-backups-"));
});

afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

/** Lists the files in a folder that are named like backups. */
function backupsIn(path: string): string[] {
  const names = readdirSync(path, { withFileTypes: true }).filter((each) => each.isFile());
  return names.map(({ name }) => join(path, name)).filter((file) => file.endsWith(".quorate"));
}

/** The value of a node's unlabelled metric; undefined if it is not exported. */
async function metric(cluster: LocalCluster, index: number, name: string): Promise<number | undefined> {
  const response = await fetch(`http://127.0.0.1:${cluster.node(index).httpPort}/metrics`);
  const found = new RegExp(`^${name} (.*)$`, "m").exec(await response.text());
  return found === null ? undefined : Number(found[1]);
}

it("the leader takes scheduled backups, which the command line can verify and restore", async () => {
  await using cluster = await LocalCluster.start({
    flags: (name) => [
      ...["--backup-dir", join(folder, name), "--backup-every-ms", "1000", "--backups-kept", "2"],
    ],
  });
  await using client = await cluster.connect();
  await Promise.all(Array.from({ length: 200 }, (_, i) => client.put(`/a/${i}`, Buffer.from([i, 0, 255]))));
  await client.put("/caf\u00e9", "\ufeffcaf\u00e9");
  await client.quota.set("/a", { keysMax: 500 });
  const written = Date.now();
  const leader = await cluster.waitForLeader();
  const own = join(folder, cluster.node(leader).name);
  // Whether the backup started after the last put. File names have a resolution of one second.
  const isNew = (file: string): boolean => {
    const [, date = "", time = ""] = /-(\d{8})T(\d{6})Z/.exec(file) ?? [];
    const now = new Date(written + 1_000).toISOString().replace(/[-:T]/g, "").slice(0, 14);
    return date + time >= now;
  };
  await eventually(() => readdirSync(folder).includes(cluster.node(leader).name), "its folder");
  await eventually(() => backupsIn(own).some(isNew), "a backup");
  expect(readdirSync(folder)).toEqual([cluster.node(leader).name]);
  expect(await metric(cluster, leader, "quorate_backup_age_seconds")).toBeLessThan(10);
  expect(await metric(cluster, (leader + 1) % 3, "quorate_backup_age_seconds")).toBeUndefined();
  const first = backupsIn(own).sort()[0];
  await eventually(() => !backupsIn(own).includes(first), "the oldest backup to be deleted");
  expect(backupsIn(own).length).toBeLessThanOrEqual(3);

  const next = (leader + 1) % 3;
  await eventuallyPasses(() => client.transferLeadership(cluster.node(next).name));
  const other = join(folder, cluster.node(next).name);
  await eventually(() => readdirSync(folder).length === 2 && backupsIn(other).length > 0, "its backup");
  await cluster.shutDown(next);

  const [file = ""] = backupsIn(other);
  expect((await cli(["backup", "verify", file])).stdout).toMatch(/is valid: 201 keys/);
  await using fresh = await LocalCluster.start({ nodes: 1 });
  expect(await cli(["backup", "restore", file], fresh)).toMatchObject({ code: 0, stderr: "" });
  await using restored = await fresh.connect();
  expect([...((await restored.get("/a/7"))?.value ?? [])]).toEqual([7, 0, 255]);
  expect((await restored.get("/caf\u00e9"))?.text()).toBe((await client.get("/caf\u00e9"))?.text());
  expect(await restored.quota.get("/a")).toMatchObject({ keysMax: 500 });
});

it.runIf(SmallDisk.isPossible)("the node keeps serving when its backup disk is full", async () => {
  const path = join(folder, "small");
  mkdirSync(path);
  using disk = new SmallDisk(path, 2 ** 20);
  await using cluster = await LocalCluster.start({
    nodes: 1,
    flags: ["--backup-dir", path, "--backup-every-ms", "1000", "--disk-space-min-bytes", "65536"],
  });
  await using client = await cluster.connect();
  await client.put("/a", "1");
  await eventually(() => backupsIn(path).length > 0, "a backup");
  disk.fill();
  await eventually(
    async () => ((await metric(cluster, 0, "quorate_backup_failures_total")) ?? 0) > 1,
    "backups to fail",
  );
  await client.put("/a", "2");
  expect(await cluster.answer(0)).toMatchObject({ role: "leader", diskLow: false });
  expect(readdirSync(path).filter((name) => name.endsWith(".part"))).toEqual([]);
  expect(cluster.log(0)).toMatch(/the backup failed and will be retried: \d+ bytes are free in/);
  const before = backupsIn(path);
  disk.makeRoom();
  await eventually(() => backupsIn(path).some((file) => !before.includes(file)), "another backup");
});
