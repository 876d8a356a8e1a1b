import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { cli } from "../../cli/cli-run.js";
import { eventually } from "../../cluster/eventually.js";
import { LocalCluster } from "../../cluster/local-cluster.js";
import { EtcdClient } from "../etcd-client.js";
import { type Clients, RandomStore } from "./random-store.js";

// Whatever a cluster accepts must survive everything that copies its state. QUORATE_SEEDS=2,3,4 runs others.

const seeds = (process.env.QUORATE_SEEDS ?? "1").split(",").map(Number);

async function withClients<Found>(
  cluster: LocalCluster,
  index: number,
  token: string,
  use: (clients: Clients) => Promise<Found>,
): Promise<Found> {
  await using quorate = await cluster.connectTo(index, { token, requestTimeoutMs: 60_000 });
  const etcd = new EtcdClient(cluster.etcdEndpoint(index));
  try {
    return await use({ quorate, etcd: etcd.withToken(token) });
  } finally {
    etcd.close();
  }
}

/** All keys in order, read through etcd's API, which shows their bytes. */
async function keysOf({ etcd }: Pick<Clients, "etcd">) {
  const { kvs } = await etcd.call("range", { key: Buffer.of(0), rangeEnd: Buffer.of(0) });
  const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString("latin1");
  return kvs.map(({ key, value, lease }) => ({ key: text(key), value: text(value), lease }));
}

async function contentsOf(clients: Clients) {
  const { quorate } = clients;
  return {
    keys: await keysOf(clients),
    leases: (await quorate.saveLeases()).map(({ id, ttlMs, user }) => ({ id, ttlMs, user })),
    auth: await quorate.auth.save(),
    roles: await quorate.auth.listRoles(),
    users: await quorate.auth.listUsers(),
    quotas: await quorate.quota.list(),
  };
}

it.each(seeds)(
  "a random store survives a snapshot, a restart, backups and exports: seed %i",
  async (seed) => {
    await using source = await LocalCluster.start({
      nodes: 3,
      etcd: true,
      flags: ["--log-entries-kept", "100"],
    });
    const leader = await source.waitForLeader();
    const late = (leader + 1) % 3;
    await source.waitForMembers();
    await using open = await source.connect({ session: false });
    const { token } = await open.auth.enable("root");
    const run = async (cluster: LocalCluster, args: readonly string[], input = ""): Promise<string> => {
      const ended = await cli([...args, "--timeout", "60s"], { endpoints: cluster.endpoints, input });
      expect(ended.code, ended.stderr).toBe(0);
      return ended.stdout;
    };
    const { appliedIndex } = await source.answer(late);
    await source.shutDown(late);
    const written = await withClients(source, leader, token, async (clients) => {
      await new RandomStore(seed).write(clients);
      return await contentsOf(clients);
    });
    expect(written.keys.length).toBeGreaterThan(50);
    expect(written.leases).toHaveLength(12);

    for (const index of [leader, (leader + 2) % 3]) {
      const isCut = async () => (await source.answer(index)).logFirstIndex > appliedIndex + 20;
      await eventually(isCut, "the log to be cut", 60_000);
    }
    source.launch(late);
    await eventually(() => source.log(late).includes("installed a snapshot"), "a snapshot", 60_000);
    expect(await withClients(source, late, token, contentsOf)).toEqual(written);

    await source.shutDown(late);
    source.launch(late);
    expect(await withClients(source, late, token, contentsOf)).toEqual(written);

    // The command line and the server each have their own code that writes a backup.
    const [ofCommand, ofServer] = [join(source.dir, "command"), join(source.dir, "server")];
    await run(source, ["backup", "create", ofCommand, "--token", token]);
    await writeFile(ofServer, await withClients(source, late, token, ({ etcd }) => etcd.snapshot()));
    const generated = new Set(written.leases.map(({ id }) => id));
    for (const file of [ofCommand, ofServer]) {
      await using target = await LocalCluster.start({ nodes: 1, etcd: true });
      expect(await cli(["backup", "verify", file])).toMatchObject({ code: 0, stderr: "" });
      await run(target, ["backup", "restore", file]);
      expect(await withClients(target, 0, token, contentsOf)).toEqual(written);
      const { id } = await withClients(target, 0, token, ({ quorate }) => quorate.grantLease(60_000));
      // Neither the source nor another restore counts anywhere near this id.
      expect([...generated].filter((other) => Math.abs(Number(other) - id) < 1_000)).toEqual([]);
      generated.add(id);
    }

    await using target = await LocalCluster.start({ nodes: 1, etcd: true });
    const etcd = new EtcdClient(target.etcdEndpoint(0));
    using _ = { [Symbol.dispose]: () => etcd.close() };
    for (const format of ["jsonl", "yaml"]) {
      await run(
        target,
        ["import", "--leased"],
        await run(source, ["export", "-o", format, "--token", token]),
      );
      expect(await keysOf({ etcd })).toEqual(written.keys.map((key) => ({ ...key, lease: 0n })));
      await etcd.call("deleteRange", { key: Buffer.of(0), rangeEnd: Buffer.of(0) });
    }
  },
);
