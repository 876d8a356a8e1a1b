import { root } from "../../cli/cli-run.ts";
import { collect, etcd, type Scenario, startNode } from "./pairing.ts";

const prefixPermission: Scenario = async ({ connect, check, cluster }) => {
  await etcd(cluster, "auth/role/add", { name: "app" });
  const perm = { permType: "READWRITE", key: btoa("/app/"), range_end: btoa("/app0") };
  await etcd(cluster, "auth/role/grant", { name: "app", perm });
  await using admin = await connect({ session: false });
  await check("setRole accepts what listRoles returns", async () => {
    for (const { name, rules } of await admin.auth.listRoles())
      await admin.auth.setRole(`${name}2`, { rules });
  });
  await admin.auth.setUser("shop", ["app"]);
  const { secret } = await admin.auth.createToken("shop");
  await admin.auth.enable();
  await using client = await connect({ token: secret });
  await client.put("/app/x", "1");
  await check("list", async () => (await client.list("/app")).nodes.length);
  await check("walk", async () => (await collect(client.walk("/app"))).length);
  await check("stat", async () => (await client.stat("/app")).keys);
  await check(
    "watch",
    async () => (await client.watch("/app", { recursive: true, initial: true }).next()).value?.path,
  );
  await check("cache", async () => (await client.cache("/app")).get("/app/x")?.text());
  await check("lock", async () => (await client.lock("/app")).release());
  await check("recursive delete", async () => (await client.delete("/app", { recursive: true })).deleted);
};

/** Consecutive IDs as large as those that etcd generates. They round to the same JavaScript number. */
const wideIds = { "/a": "7587869753155676939", "/b": "7587869753155676940" };

const importedLeases: Scenario = async ({ connect, check, run, sdk: { compare } }) => {
  // The current server stands in for etcd, so that the check needs no other program.
  await using source = await startNode(root);
  for (const [path, lease] of Object.entries(wideIds)) {
    await etcd(source, "lease/grant", { ID: lease, TTL: 600 });
    await etcd(source, "kv/put", { key: btoa(path), lease });
  }
  await run(["import", "etcd", "--from", source.etcdEndpoint(0), "--until-caught-up"]);
  await using client = await connect({ session: false });
  const lease = (await client.get("/a"))?.lease ?? 0;
  const expectTrue = (name: string, holds: () => Promise<boolean>): Promise<void> =>
    check(name, async () => {
      if (!(await holds())) throw new Error("wrong result");
    });
  await expectTrue("leaseKeys", async () => {
    const keys = (await collect(client.leases())).map(({ id }) => collect(client.leaseKeys(id)));
    return (await Promise.all(keys)).flat().sort().join() === "/a,/b";
  });
  await expectTrue("leaseStatus", async () => (await client.leaseStatus(lease))?.id === lease);
  await expectTrue("keepLeaseAlive", async () => (await client.keepLeaseAlive(lease)) > 0);
  await expectTrue(
    "compare.lease",
    async () => (await client.txn({ compares: [compare.lease("/a").equals(lease)], then: [] })).succeeded,
  );
  await expectTrue("quorate lease get", async () =>
    (await run(["lease", "get", String(lease)])).includes("1 key"),
  );
  await expectTrue("put and revokeLease", async () => {
    await client.put("/c", "", { lease });
    await client.revokeLease(lease);
    return (await collect(client.walk("/"))).map(({ path }) => path).join() === "/b";
  });
};

/** Scenarios in which the SDK accesses data created through the etcd API. */
export const etcdScenarios = { "prefix permission": prefixPermission, "imported leases": importedLeases };
