import { join } from "node:path";
import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { cli } from "./cli-run.ts";

/** More than `backup create` holds in memory at once. */
const LEASES = 5_001;

it("a backup has every lease, and one that ends with its keys still does after a restore", async () => {
  await using source = await LocalCluster.start({ nodes: 1 });
  await using target = await LocalCluster.start({ nodes: 1 });
  await using old = await source.connect();
  const lease = { ttlMs: 3_600_000, remainingMs: 3_000_000, user: "" };
  await Promise.all(Array.from({ length: LEASES }, (_, at) => old.restoreLease({ ...lease, id: at + 1 })));
  await old.put("/expiring", "1", { ttlMs: 3_600_000 });

  const file = join(source.dir, "backup");
  expect(await cli(["backup", "create", file], source)).toMatchObject({ code: 0 });
  const restored = await cli(["backup", "restore", file, "--output", "json"], target);
  expect(JSON.parse(restored.stdout)).toMatchObject({ keys: 1, leases: LEASES + 1 });
  await using next = await target.connect();
  await next.delete("/expiring");
  expect(await next.saveLeases({ after: LEASES - 1 })).toMatchObject([{ id: LEASES }]);
});

it("restores an expiring key that was overwritten after the backup's revision, and lets it expire", async () => {
  await using source = await LocalCluster.start({ nodes: 1 });
  await using target = await LocalCluster.start({ nodes: 1 });
  await using old = await source.connect();
  const { revision } = await old.put("/expiring", "saved", { ttlMs: 3_600_000 });
  await old.put("/expiring", "later", { ttlMs: 3_600_000 });
  const file = join(source.dir, "backup");
  await cli(["backup", "create", file, "--revision", String(revision)], source);
  await cli(["backup", "restore", file], target);
  await using next = await target.connect();
  const entry = await next.get("/expiring");
  expect(entry?.text()).toBe("saved");
  expect(entry.ttlMs).toBeGreaterThan(3_000_000);
  expect(await next.saveLeases()).toHaveLength(1);
});

it("exports a key from a backup with the time of its renewed lease", async () => {
  await using source = await LocalCluster.start({ nodes: 1 });
  await using client = await source.connect();
  const ttlMs = 3_600_000;
  const id = 1;
  await client.restoreLease({ id, ttlMs, remainingMs: 600_000, user: "", endsWithKeys: true });
  await client.put("/renewed", "1", { lease: id });
  expect(await cli(["lease", "keep-alive", String(id), "--once"], source)).toMatchObject({ code: 0 });
  const file = join(source.dir, "backup");
  await cli(["backup", "create", file], source);
  const { stdout } = await cli(["backup", "export", file], source);
  expect(JSON.parse(stdout).remainingMs).toBeGreaterThan(3_000_000);
});
