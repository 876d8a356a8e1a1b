import { readFileSync } from "node:fs";
import { hostname } from "node:os";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { compare, connect, type Lock, op, type Quorate } from "#sdk";
import { InitCluster } from "../cluster/init-cluster.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { longClientTimeouts } from "../cluster/long-timeouts.ts";
import { eventually, eventuallyPasses } from "../eventually.ts";
import { unusedPort } from "../free-ports.ts";
import { cli } from "./cli-run.ts";

describe("after a restart of all nodes of a cluster from init", () => {
  const stack = new AsyncDisposableStack();
  const tokens = {};
  let cluster: InitCluster;
  let lock: Lock;
  let connectAs: (user: string, name: string, node?: string, options?: object) => Promise<Quorate>;

  const as = (user: string, ...args: string[]) => cluster.anonymous(...args, "--token", tokens[user]);

  beforeAll(async () => {
    cluster = stack.use(await InitCluster.serving(3));
    {
      await using root = await cluster.connect();
      const rules = {
        shop: { rights: ["read", "watch", "write", "delete"], path: "/shop", recursive: true },
        pager: { rights: ["read", "watch"], path: "/shop", recursive: true },
        stranger: { rights: ["list"], path: "/shop", recursive: true },
      };
      for (const [user, rule] of Object.entries(rules)) {
        await root.auth.setRole(user, { rules: [rule] });
        await root.auth.setUser(user, [user]);
        tokens[user] = (await root.auth.createToken(user)).secret;
      }
    }
    connectAs = (user, applicationName, node = "n1", options = {}) =>
      connect(cluster.address(node, "client"), {
        ...longClientTimeouts,
        ...options,
        applicationName,
        followLeader: false,
        token: tokens[user],
        tls: { ca: readFileSync(cluster.path("admin", "ca.crt")) },
      });
    for (const node of cluster.names) {
      await using writer = await connectAs("shop", `deploy-${node}`, node, { session: false });
      await writer.put("/shop/gateway", node);
    }
    const checkout = stack.use(await connectAs("shop", "checkout", "n1", { sessionTtlMs: 300_000 }));
    lock = await checkout.lock("/shop/lock");
    await Promise.all(cluster.names.map((name) => cluster.stop(name)));
    for (const name of cluster.names) cluster.start(name, ["--history-revisions-kept", "100"]);
    await cluster.ready();
  }, 240_000);

  afterAll(() => stack.disposeAsync());

  it("cron ls finds the jobs of a user of one subtree, and fails if they may only be listed", async () => {
    await using shop = await connectAs("shop", "reports");
    shop.everyCron("/shop/job", "0 3 29 2 *", () => undefined).catch(() => undefined);
    await eventually(async () => (await as("pager", "cron", "ls", "/shop")).stdout.includes("/shop/job"));
    expect((await as("pager", "cron", "ls")).stdout).toContain("/shop/job");
    expect(await as("stranger", "cron", "ls", "/shop")).toMatchObject({
      code: 8,
      stderr: expect.stringContaining("you may not read all of it"),
    });
  });

  it("who shows a reader of a lock which process holds it, and since when", async () => {
    const { stdout, stderr } = await as("pager", "who", "/shop/lock");
    expect(stdout).toContain(`checkout on ${hostname()} (PID ${process.pid})`);
    expect(stdout).toMatch(/ USER +CLIENT .*\n.* shop +checkout on /);
    expect([/held for \d/.test(stdout), stderr]).toEqual([true, ""]);
  });

  it("only a readable entry in a lock's queue reveals its session, and never the session's keys", async () => {
    await using owner = await connectAs("shop", "owner");
    await using pager = await connectAs("pager", "pager");
    await using stranger = await connectAs("stranger", "stranger");
    await owner.put("/shop/alive", "", { lease: "session" });
    const other = (await pager.get("/shop/alive")).lease;
    const { lease } = await pager.get(lock.path);
    expect((await pager.leaseStatus(lease, { lockEntry: lock.path })).client.application).toBe("checkout");
    for (const call of [
      () => pager.leaseStatus(lease),
      () => pager.leaseStatus(other, { lockEntry: lock.path }),
      () => pager.leaseStatus(other, { lockEntry: "/shop/alive" }),
      () => stranger.leaseStatus(lease, { lockEntry: lock.path }),
      () => Array.fromAsync(pager.leaseKeys(lease)),
    ]) {
      await expect(call()).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
    }
  });

  it("audit shows who changed a key once locks have compacted its history, and history says so", async () => {
    await using busy = await connectAs("shop", "busy");
    await eventually(async () => {
      await Promise.all(
        Array.from({ length: 50 }, (_, at) => busy.withLock(`/shop/busy/${at}`, () => undefined)),
      );
      return (await busy.status()).compactedRevision > lock.token;
    }, "a compaction");
    for (const options of [[], ["--since", "1h"]]) {
      const { stderr } = await as("pager", "history", "/shop/gateway", ...options);
      expect(stderr).toContain("`quorate audit /shop/gateway`");
    }
    const { code, stdout } = await cluster.admin("audit", "/shop/gateway");
    const rows = stdout.trim().split("\n").slice(1);
    expect([code, rows.length]).toEqual([0, 3]);
    for (const [at, row] of rows.entries())
      expect(row).toMatch(
        new RegExp(`^\\d{4}-\\S+Z +shop +deploy-n${at + 1} +\\S+ +put +revision \\d+ +/shop/gateway$`),
      );
    const latest = await cluster.admin("audit", "/shop/gateway", "-n", "1", "-o", "json");
    expect(JSON.parse(latest.stdout).changes).toMatchObject([{ application: "deploy-n3" }]);
    expect(latest.stderr).toContain("raise --limit");
    expect((await as("pager", "audit", "/shop/gateway")).stderr).toContain("not an administrator");
  });

  it("audit finds a key among more than a record lists", async () => {
    await using importer = await connectAs("shop", "importer");
    await importer.txn({
      then: Array.from({ length: 40 }, (_, at) => ({
        kind: "put",
        path: `/shop/many/${10 + at}`,
        value: "",
      })),
    });
    await eventuallyPasses(async () => {
      expect((await cluster.admin("audit", "/shop/many/49")).stdout).toMatch(
        /importer .* revision \d+ +\/shop\/many\/49\n/,
      );
    });
    expect((await cluster.admin("audit", "/shop/many/45x")).code).toBe(1);
  });

  it("audit shows the calls that changed a key, and none that only named it", async () => {
    await using first = await connectAs("shop", "first");
    await using second = await connectAs("shop", "second");
    const shown = async (path, ...options) =>
      (await cluster.admin("audit", path, ...options)).stdout
        .split("\n")
        .slice(1, -1)
        .map((row) => row.replace(/^\S+ +shop +(\S+) +\S+ +\S+ +revision \d+ +/, "$1 "));
    for (const path of ["/shop/t/m", "/shop/u/gone", "/shop/u/other"]) await first.put(path, "");
    const exists = [compare.modRevision("/shop/t/m").equals(0)];
    await second.txn({
      compares: exists,
      then: [op.put("/shop/t/m", "")],
      otherwise: [op.put("/shop/t/o", "")],
    });
    await second.txn({ then: ["a", "z"].map((name) => op.delete(`/shop/t/${name}`, { recursive: true })) });
    await second.put("/shop/t/m", "", { ifModRevision: 0 }).catch(() => undefined);
    await second.put("/shop/t/m", "", { lease: 12_345 }).catch(() => undefined);
    await second.delete("/shop/t/never");
    await second.txn({ then: [op.get("/shop/t/m")] });
    await second.txn({ then: [op.delete("/shop/u", { recursive: true })] });
    await second.put("/shop/t/last", "");
    await eventuallyPasses(async () => expect(await shown("/shop/t/last")).toEqual(["second /shop/t/last"]));

    expect(await shown("/shop/t/m", "-n", "1")).toEqual(["first /shop/t/m"]);
    expect(await shown("/shop/t", "-r")).toEqual([
      "first /shop/t/m",
      "second /shop/t/o",
      "second /shop/t/last",
    ]);
    expect(await shown("/shop/u/gone", "-n", "1")).toEqual([
      "first /shop/u/gone",
      "second /shop/u and below",
    ]);
    expect((await cluster.admin("audit", "/shop/t")).stderr).toContain("add --recursive");
    const log = readFileSync(cluster.path("n1", "data", "audit.log"), "utf8");
    expect(log).not.toContain('"subjects":[],"succeeded"');
  });

  it("audit prints what it has, and fails, while a node is down", async () => {
    await cluster.stop("n3");
    const { code, stdout, stderr } = await cluster.admin("audit", "/shop/gateway");
    expect([code, stdout.includes("deploy-n2")]).toEqual([3, true]);
    expect(stderr).toContain("are missing: n3");
    cluster.start("n3");
    await cluster.ready();
  });
});

it("top names the applications that read, through every API of an open cluster", async () => {
  const etcd = `127.0.0.1:${await unusedPort()}`;
  await using cluster = await LocalCluster.start({ nodes: 1, flags: ["--etcd-listen", etcd] });
  await using writer = await cluster.connect({ applicationName: "writer" });
  await using session = await cluster.connect({ applicationName: "reports" });
  await using unary = await cluster.connect({ applicationName: "@shop/käse", session: false });
  await using watcher = await cluster.connect({ applicationName: "watcher", session: false });
  await using events = watcher.watch("/big", { fromRevision: 1 });
  const value = "x".repeat(100_000);
  const range = (userAgent) =>
    fetch(`http://${etcd}/v3/kv/range`, {
      method: "POST",
      headers: { "user-agent": userAgent },
      body: JSON.stringify({ key: btoa("/big") }),
    }).then((response) => response.text());
  const changes = events[Symbol.asyncIterator]();
  const round = async () => {
    await writer.put("/big", value);
    await Promise.all([
      changes.next(),
      session.get("/big"),
      unary.get("/big"),
      range("billing"),
      range("curl/8"),
    ]);
  };
  await round();
  const { sources } = (await writer.report()).load;
  const large = expect.toSatisfy((bytes) => bytes > value.length && bytes < 1.1 * value.length);
  const byName = Object.fromEntries(sources.map((source) => [source.application, source]));
  expect(byName.writer).toMatchObject({ writes: 1, receivedBytes: large });
  for (const name of ["reports", "@shop/käse", "watcher", "billing", ""])
    expect(byName[name], name).toMatchObject({ writes: 0, sentBytes: large, host: "127.0.0.1" });

  await writer.close();
  await eventuallyPasses(async () => {
    let isDone = false;
    const top = cli(["top", "--once"], cluster).finally(() => {
      isDone = true;
    });
    while (!isDone) await session.get("/big");
    const { stdout } = await top;
    expect(stdout).toMatch(/^APPLICATION .*\nreports +- +[\d.]+ +0 /m);
    expect(stdout).not.toContain("writer");
  });
});
