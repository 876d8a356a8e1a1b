import { join } from "node:path";
import { collect, post, type Scenario, startNode } from "./pairing.ts";

/** Replaces each primitive in a JSON value with its type name. */
function shapeOf(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return typeof value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, shapeOf(field)]));
}

const keys: Scenario = async ({ connect, check, sdk: { compare, op } }) => {
  await using client = await connect();
  const { revision } = await client.put("/k/a", "1");
  const txn = { compares: [compare.modRevision("/k/a").equals(revision)], then: [op.put("/k/a", "2")] };
  await check("txn", async () => [(await client.txn(txn)).succeeded, (await client.txn(txn)).succeeded]);
  await check("get at a revision", async () => (await client.get("/k/a", { revision }))?.text());
  await check("history", async () => (await collect(client.history("/k/a"))).map(({ kind }) => kind));
  await check(
    "watch",
    async () => (await client.watch("/k", { recursive: true, fromRevision: revision }).next()).value?.path,
  );
  await check("large value", async () => {
    await client.put("/k/large", Buffer.alloc(1_200_000));
    return (await client.get("/k/large"))?.value.length;
  });
  await check("pages", async () => {
    const after = (await client.list("/k", { limit: 1 })).nodes[0]?.path;
    return (await client.list("/k", { after })).nodes.map(({ path }) => path);
  });
  await check("pipelined writes", async () => {
    await Promise.all(Array.from({ length: 500 }, (_, n) => client.put("/pipelined", String(n))));
    return (await client.get("/pipelined"))?.text();
  });
  await check("quota", async () => {
    await client.quota.set("/k", { keysMax: 2 });
    return [await client.quota.list(), await client.put("/k/more", "").catch(({ code }) => code)];
  });
  await check("lease", async () => {
    await client.put("/leased", "", { lease: (await client.grantLease(60_000)).id });
    const lease = (await client.get("/leased"))?.lease ?? 0;
    const found = [await client.keepLeaseAlive(lease), await collect(client.leaseKeys(lease))];
    await client.revokeLease(lease);
    return [found, await client.get("/leased")];
  });
  await check("recursive delete", async () => (await client.delete("/k", { recursive: true })).deleted);
};

const recipes: Scenario = async ({ connect, check, versions }) => {
  await using client = await connect();
  await using other = await connect({}, versions.server);
  await check("lock", async () => {
    const first = await other.lock("/lock");
    const isExcluded = (await client.tryLock("/lock")) === undefined;
    const [second] = await Promise.all([client.lock("/lock"), first.release()]);
    const fence = { key: first.key, token: first.token };
    return [
      isExcluded,
      second.token > first.token,
      await client.put("/data", "", { fence }).catch(({ code }) => code),
    ];
  });
  await check("read-write lock", async () => {
    await Promise.all([other.readLock("/rw"), client.readLock("/rw")]);
    return await client.writeLock("/rw", { timeoutMs: 300 }).then(
      () => "granted",
      () => "excluded",
    );
  });
  await check("semaphore", async () => {
    await Promise.all([other.semaphore("/permits", 2), client.semaphore("/permits", 2)]);
    return await client.semaphore("/permits", 2, { timeoutMs: 300 }).then(
      () => "granted",
      () => "excluded",
    );
  });
  await check("election", async () => {
    await other.campaign("/election", "other");
    const { name, token = 0 } = (await client.leader("/election")) ?? {};
    await client.put("/data", "", { fence: { key: "/election", token } });
    return name;
  });
  await check(
    "barrier",
    async () => (await Promise.all([client.barrier("/barrier", 2), other.barrier("/barrier", 2)])).length,
  );
  await check("discovery", async () => {
    await other.register("/service", "127.0.0.1:1");
    return (await client.discover("/service")).pick()?.address;
  });
  await check("queue", async () => {
    await other.queue("/queue").send("message");
    return (await client.queue("/queue").receive()).text();
  });
};

/** Drops the times that `who` prints, which are null if the server does not store the times of changes. */
function withoutTimes(name: string, value: unknown): unknown {
  return name === "queuedAt" || name === "acquiredAt" ? undefined : value;
}

const output: Scenario = async ({ connect, check, run, cluster, versions }) => {
  await using client = await connect({}, versions.server);
  await client.put("/a/b", "1");
  await client.lock("/lock");
  for (const line of [
    "get /a/b",
    "ls /a",
    "stat /a",
    "who /lock",
    "lease ls",
    "member ls",
    "cluster level",
  ]) {
    await check(line, async () =>
      shapeOf(JSON.parse(await run([...line.split(" "), "-o", "json"]), withoutTimes)),
    );
  }
  await check("lock", () => run(["lock", "/job", "--", "sh", "-c", "echo $QUORATE_LOCK_KEY"]));
  await check("completions have descriptions", async () => {
    if (!(await run(["complete", "--", "lease", ""])).includes("\t")) throw new Error("they have none");
  });
  const routes = {
    "KV/children": { path: "/" },
    "KV/get": { path: "/a/b" },
    "KV/history": { path: "/a/b" },
    "Lease/leases": {},
    "Cluster/members": {},
  };
  for (const [route, request] of Object.entries(routes)) {
    const url = `http://127.0.0.1:${cluster.node(0).httpPort}/console/api/${route}`;
    await check(`console ${route}`, async () => shapeOf(await post(url, request)));
  }
};

/**
 * Backs up a cluster of the server's version and restores it into one of the client's version, so the
 * pairings cover both upgrades and downgrades.
 */
const backups: Scenario = async ({ connect, check, run, cluster, versions }) => {
  await using client = await connect({ session: false });
  await client.put("/a", "1");
  await client.put("/leased", "2", { lease: (await client.grantLease(600_000)).id });
  await client.quota.set("/a", { keysMax: 5 });
  await client.auth.setRole("reader", { rules: [{ rights: ["read"], path: "/a", recursive: true }] });
  const { token } = await client.auth.enable();
  for (const [maker, restorer] of [
    ["client", "server"],
    ["server", "client"],
  ] as const) {
    await check(`made by the ${maker}'s version, restored by the ${restorer}'s`, async () => {
      const file = join(cluster.dir, maker);
      await run(["backup", "create", file, "--token", token], versions[maker]);
      await using target = await startNode(versions.client);
      await run(["backup", "restore", file, "--endpoints", target.endpoints.join()], versions[restorer]);
      await using restored = await target.connect({ token, session: false });
      const entries = (await collect(restored.walk("/"))).map((entry) => [entry.path, entry.text()]);
      return [Object.fromEntries(entries), await restored.quota.list(), await restored.auth.listRoles()];
    });
  }
};

/** Scenarios of the SDK, the command line and the console. */
export const nativeScenarios = { keys, recipes, output, backups };
