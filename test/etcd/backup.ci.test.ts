import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { CliProcess, cli } from "../cli/cli-run.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { EtcdClient } from "./etcd-client.ts";

// Everything that etcd clients can store must survive every way of copying a store through the native API.

/** The largest value that etcd clients may write, and a TTL above the native API's maximum. */
const LARGEST = 1_572_864;
const YEARS_S = 8_000_000_000n;

const bytes = (text: string): Uint8Array => Buffer.from(text, "latin1");
const stored = new Map([
  ["/large/value", randomBytes(LARGEST)],
  ["/large/other", randomBytes(1_100_000)],
  [`a long key ${"k".repeat(600_000)}`, randomBytes(10)],
  ["/leased", randomBytes(10)],
]);

let clusters: LocalCluster[];
let etcds: EtcdClient[];
let dir: string;

beforeAll(async () => {
  clusters = await Promise.all([1, 2].map(() => LocalCluster.start({ nodes: 1, etcd: true })));
  etcds = clusters.map((cluster) => new EtcdClient(cluster.etcdEndpoint(0)));
  dir = mkdtempSync(join(tmpdir(), "quorate-etcd-backup-"));
  const { ID } = await from().etcd.call("leaseGrant", { TTL: YEARS_S });
  for (const [key, value] of stored) {
    await from().etcd.call("put", { key: bytes(key), value, ...(key === "/leased" && { lease: ID }) });
  }
});

afterAll(async () => {
  for (const etcd of etcds ?? []) etcd.close();
  for (const cluster of clusters ?? []) await cluster[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

function at(index: number): { readonly cluster: LocalCluster; readonly etcd: EtcdClient } {
  const [cluster, etcd] = [clusters[index], etcds[index]];
  if (cluster === undefined || etcd === undefined) throw new Error(`there is no cluster ${index}`);
  return { cluster, etcd };
}
const from = () => at(0);
const to = () => at(1);

async function expectWhole(): Promise<void> {
  const { kvs } = await to().etcd.call("range", { key: bytes("\0"), rangeEnd: bytes("\0") });
  const found = new Map(kvs.map(({ key, value }) => [Buffer.from(key).toString("latin1"), value]));
  expect([...found.keys()].sort()).toEqual([...stored.keys()].sort());
  for (const [key, value] of stored) expect(value.equals(found.get(key) ?? Buffer.of())).toBe(true);
  await to().etcd.call("deleteRange", { key: bytes("\0"), rangeEnd: bytes("\0") });
}

it("backup and restore preserve the data of etcd clients", async () => {
  const file = join(dir, "all.quorate");
  expect(await cli(["backup", "create", file], from().cluster)).toMatchObject({ code: 0, stderr: "" });
  expect((await cli(["backup", "verify", file])).stdout).toContain("is valid: 4 keys");
  const restored = await cli(["backup", "restore", file, "--leased"], to().cluster);
  expect(restored).toMatchObject({ code: 0, stderr: "", stdout: expect.stringMatching(/^restored 4 keys/) });
  await expectWhole();
});

it.each(["jsonl", "yaml"])(
  "an export as %s and its import preserve the data of etcd clients",
  async (format) => {
    const exported = await cli(["export", "--output", format], from().cluster);
    expect(exported).toMatchObject({ code: 0, stderr: "" });
    const imported = await cli(["import", "--leased"], {
      endpoints: to().cluster.endpoints,
      input: exported.stdout,
    });
    expect(imported).toMatchObject({ code: 0, stdout: "imported 4 keys\n" });
    await expectWhole();
  },
);

it("a lease whose TTL exceeds the timer range is not renewed in a busy loop", async () => {
  const { leases } = JSON.parse((await cli(["lease", "ls", "-o", "json"], from().cluster)).stdout);
  await using keeping = new CliProcess(["lease", "keep-alive", String(leases[0].id)], from().cluster);
  await keeping.prints(/renewed lease/);
  // Run a command to pass time, during which a busy loop would renew many times.
  await cli(["status"], from().cluster);
  expect(keeping.stdout.trimEnd().split("\n")).toHaveLength(1);
});

it("a request with more than 2 MiB of keys and values is refused, and the store stays as it is", async () => {
  const key = bytes(`/${"k".repeat(2_097_152)}`);
  for (const name of ["put", "deleteRange"] as const) {
    await expect(from().etcd.call(name, { key })).rejects.toThrow("etcdserver: request is too large");
  }
  const { count } = await from().etcd.call("range", { key: bytes("/k"), rangeEnd: bytes("/l") });
  expect(count).toBe(0n);
});

it("a subtree backup has the same keys as an export, including keys that are not valid paths", async () => {
  const keys = ["/u", "/u/", "/u//c", "/u/a/", "/u/b", "/u/\xe4", "/u2", "u", "u/a", "u2"];
  for (const key of keys) await to().etcd.call("put", { key: bytes(key), value: bytes("1") });
  const file = join(dir, "names.quorate");
  await cli(["backup", "create", file], to().cluster);
  const names = async (...args: string[]): Promise<string[]> =>
    (await cli(args, to().cluster)).stdout
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line).key);
  for (const [root, count] of [
    ["/u", 6],
    ["/", 7],
    ["etcd:u", 2],
    ["etcd:", 10],
  ] as const) {
    const saved = await names("backup", "export", file, root);
    expect(saved).toEqual(await names("export", root));
    expect(saved).toHaveLength(count);
  }
});

it("keys without a leading slash are exported, and make a restore reject the cluster as non-empty", async () => {
  await to().etcd.call("deleteRange", { key: bytes("\0"), rangeEnd: bytes("\0") });
  await to().etcd.call("put", { key: bytes("service/primary"), value: bytes("old") });
  const file = join(dir, "slashless.quorate");
  await cli(["backup", "create", file], to().cluster);
  await to().etcd.call("put", { key: bytes("service/primary"), value: bytes("new") });
  const restored = await cli(["backup", "restore", file], to().cluster);
  expect(restored).toMatchObject({ code: 1, stderr: expect.stringContaining("already has keys") });
  const key = "etcd:service/primary";
  expect(JSON.parse((await cli(["export"], to().cluster)).stdout)).toMatchObject({ key, value: "new" });
  expect(JSON.parse((await cli(["backup", "export", file])).stdout)).toMatchObject({ key, value: "old" });
});

it("a restored lease has the time that it had left, and its full TTL after a keepalive", async () => {
  await using quorate = await to().cluster.connect();
  const lease = { id: 2 ** 53 - 2, ttlMs: 3_600_000, remainingMs: 600_000, user: "" };
  await quorate.restoreLease(lease);
  const remainingMs = async () => (await quorate.saveLeases()).find(({ id }) => id === lease.id)?.remainingMs;
  expect(await remainingMs()).toBeLessThanOrEqual(600_000);
  expect(await to().etcd.keepAlive(BigInt(lease.id))).toBe(3_600);
  expect(await remainingMs()).toBeGreaterThan(600_000);
  await quorate.restoreLease({ ...lease, id: 5, remainingMs: 1 });
  await eventually(async () => (await quorate.leaseStatus(5)) === undefined, "the lease to expire");
});

it("restoring a lease requires an administrator, because the request sets the lease's owner", async () => {
  await using open = await to().cluster.connect();
  await using root = await to().cluster.connect({ token: (await open.auth.enable("root")).token });
  await root.auth.setUser("anna", []);
  await using anna = await to().cluster.connect({ token: (await root.auth.createToken("anna")).secret });
  const lease = { id: 6, ttlMs: 600_000, remainingMs: 600_000, user: "anna" };
  await expect(anna.restoreLease(lease)).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
  await root.restoreLease(lease);
  expect(await anna.keepLeaseAlive(6)).toBe(600_000);
  await root.auth.disable();
});
