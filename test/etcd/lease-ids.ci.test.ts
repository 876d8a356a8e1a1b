import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { EtcdClient } from "./etcd-client.ts";

// Lease IDs in listing order. Adjacent IDs above 2^53 round to the same JavaScript number.
const LARGEST = 2n ** 63n - 1n;
const ids = [2n ** 52n + 1n, 2n ** 53n - 1n, 2n ** 53n, LARGEST - 1n, LARGEST, -(2n ** 63n), -7n];
const keyOf = (id: bigint): Uint8Array => Buffer.from(`/lock/${id.toString(16)}`);

let cluster: LocalCluster;
let etcd: EtcdClient;
let dir: string;

beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), "quorate-lease-ids-"));
  // The election timeout sets the shortest TTL. A single node loses no election.
  cluster = await LocalCluster.start({ nodes: 1, etcd: true, flags: ["--election-timeout-ms", "500"] });
  etcd = new EtcdClient(cluster.etcdEndpoint(0));
  for (const ID of ids.toReversed()) {
    expect(await etcd.call("leaseGrant", { ID, TTL: 3_600n })).toMatchObject({ ID });
    await etcd.call("put", { key: keyOf(ID), lease: ID });
  }
});

afterAll(async () => {
  etcd?.close();
  await cluster?.[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

async function expectLeases(client: EtcdClient): Promise<void> {
  const { leases } = await client.call("leaseLeases", {});
  expect(leases.map(({ ID }) => ID).filter((id) => ids.includes(id))).toEqual(ids);
  for (const ID of ids) {
    expect((await client.call("range", { key: keyOf(ID) })).kvs).toMatchObject([{ lease: ID }]);
    expect((await client.call("leaseTimeToLive", { ID, keys: true })).keys).toHaveLength(1);
    expect(await client.keepAlive(ID)).toBe(3_600);
  }
}

it("any 64-bit lease ID is preserved, including in key history after a restart", async () => {
  const key = Buffer.from("/moved");
  const { header } = await etcd.call("put", { key, lease: LARGEST });
  await etcd.call("deleteRange", { key });
  await cluster.shutDown(0);
  cluster.launch(0);
  etcd.close();
  etcd = new EtcdClient(cluster.etcdEndpoint(0));
  await cluster.waitForLeader();
  await expectLeases(etcd);
  const past = await etcd.call("range", { key, revision: header?.revision ?? 0n });
  expect(past.kvs).toMatchObject([{ lease: LARGEST }]);
});

it("a transaction compares all 64 bits of a lease ID", async () => {
  const isGreater = async (value: bigint): Promise<boolean> => {
    const compare = {
      key: keyOf(LARGEST),
      result: 1,
      target: 4,
      targetUnion: { case: "lease", value },
    } as const;
    return (await etcd.call("txn", { compare: [compare] })).succeeded;
  };
  expect([await isGreater(-7n), await isGreater(LARGEST - 1n), await isGreater(LARGEST)]).toEqual([
    true,
    true,
    false,
  ]);
});

it("both kinds of backup restore 64-bit lease IDs exactly", async () => {
  const [ofCommand, ofServer] = [join(dir, "command"), join(dir, "server")];
  expect(await cli(["backup", "create", ofCommand], cluster)).toMatchObject({ code: 0 });
  writeFileSync(ofServer, await etcd.snapshot());
  for (const file of [ofCommand, ofServer]) {
    await using target = await LocalCluster.start({ nodes: 1, etcd: true });
    expect(await cli(["backup", "restore", file], target)).toMatchObject({ code: 0, stderr: "" });
    const restored = new EtcdClient(target.etcdEndpoint(0));
    await expectLeases(restored).finally(() => restored.close());
  }
});

it("the SDK reports 64-bit lease IDs exactly, and cannot take a lock while such a lease holds it", async () => {
  await using quorate = await cluster.connect();
  expect(await quorate.get("/lock/-7")).toMatchObject({ exactLease: "-7" });
  expect((await cli(["lease", "get", `${LARGEST}`], cluster)).stdout).toContain(`lease ${LARGEST}:`);
  for (const ID of ids.slice(0, -1)) {
    expect(await quorate.tryLock("/lock")).toBeUndefined();
    await quorate.revokeLease(ID >= 0n && ID < 2n ** 53n ? Number(ID) : `${ID}`);
  }
  expect(await quorate.tryLock("/lock")).toBeUndefined();
  await quorate.revokeLease("-7");
  expect(await quorate.tryLock("/lock")).toBeDefined();
});

it("a lease with a large id expires", async () => {
  const ID = LARGEST - 2n;
  await etcd.call("leaseGrant", { ID, TTL: 1n });
  const isGone = async () => (await etcd.call("leaseLeases", {})).leases.every((lease) => lease.ID !== ID);
  await eventually(isGone, "the lease to expire");
});
