import { randomBytes } from "node:crypto";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import { Permission_Type } from "#proto/etcd";
import { connect } from "#sdk";
import { CliProcess, cli } from "../cli/cli-run.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { EtcdClient } from "./etcd-client.ts";
import { type Source, startSource } from "./move-source.ts";

const bytes = (text: string): Uint8Array => Buffer.from(text, "latin1");
const MONTH = 2_592_000n;

let source: Source;
let cluster: LocalCluster;
let there: EtcdClient;
let here: EtcdClient;

beforeEach(async () => {
  [source, cluster] = await Promise.all([startSource(), LocalCluster.start({ nodes: 1, etcd: true })]);
  there = new EtcdClient(source.endpoint);
  here = new EtcdClient(cluster.etcdEndpoint(0));
});

afterEach(async () => {
  there?.close();
  here?.close();
  await cluster?.[Symbol.asyncDispose]();
  await source?.[Symbol.asyncDispose]();
});

const put = (key: string, lease = 0n, value = "1") =>
  there.call("put", { key: bytes(key), value: bytes(value), lease });
const grant = async (TTL: bigint, ID = 0n) => (await there.call("leaseGrant", { TTL, ID })).ID;
const everything = async (store: EtcdClient) =>
  (await store.call("range", { key: bytes("\0"), rangeEnd: bytes("\0") })).kvs;
const command = (...flags: string[]) => ["import", "etcd", "--from", source.endpoint, "-o", "json", ...flags];

/** Deletes a lease's only key and attaches another key to the lease, in one revision. */
const moveKey = (from: string, to: string, lease: bigint) =>
  there.call("txn", {
    success: [
      { request: { case: "requestDeleteRange", value: { key: bytes(from) } } },
      { request: { case: "requestPut", value: { key: bytes(to), lease } } },
    ],
  });

it("preserves revisions, versions, lease ids and remaining TTLs while etcd changes, also after a restart", async () => {
  for (const name of ["c", "a", "b", "a", "a"]) await put(`/queue/${name}`);
  const [month, short, negative, ended] = [
    await grant(MONTH),
    await grant(600n),
    await grant(900n, -7n),
    await grant(600n),
  ];
  const keyless = await grant(700n, 2n ** 63n - 1n);
  await put("\x00\xff", month);
  await put("/waiting", short);
  await put("/ended", ended);
  const watch = here.watch();
  watch.send({ case: "createRequest", value: { key: bytes("/queue/a") } });
  await watch.until((responses) => responses.length > 0);

  // Do not raise the revision, since that would compact the history.
  await using running = new CliProcess(command("--raise-by", "0"), cluster);
  await running.complains(/Following/);
  expect((await watch.until((responses) => responses.length > 1))[1]).toMatchObject({
    canceled: true,
    events: [],
  });
  watch.end();
  await moveKey("/waiting", "/running", short);
  await put("/queue/c", negative, "2");
  await there.call("leaseRevoke", { ID: ended });
  // A direct write to the target cluster takes the revision that the import would use next.
  await here.call("put", { key: bytes("/own") });
  await here.call("deleteRange", { key: bytes("/own") });
  const left = async (store: EtcdClient, ID: bigint) => await store.call("leaseTimeToLive", { ID });
  await eventually(async () => (await left(there, short)).TTL < 597n, "the lease to age");
  const before = (await left(there, short)).TTL;
  const last = (await put("/last")).header?.revision ?? 0n;
  running.signal("SIGINT");
  const { code, stdout } = await running.end();
  expect([code, JSON.parse(stdout)]).toMatchObject([0, { keys: 6, leases: 4, preserved: true }]);

  const check = async (): Promise<void> => {
    expect(await everything(here)).toEqual(await everything(there));
    const leases = await Promise.all([month, short, negative, keyless, ended].map((id) => left(here, id)));
    expect(leases.map(({ grantedTTL }) => grantedTTL)).toEqual([MONTH, 600n, 900n, 700n, 0n]);
    expect(leases[1]?.TTL).toBeLessThanOrEqual(before + 1n);
  };
  await check();
  await cluster.kill(0);
  cluster.launch(0);
  await cluster.waitForLeader();
  await eventually(async () => (await everything(here).catch(() => undefined)) !== undefined, "the restart");
  await check();
  expect(await here.keepAlive(short)).toBe(600);
  expect((await here.call("put", { key: bytes("/new") })).header?.revision).toBeGreaterThan(last);
});

it("an import copies roles and users, and lists the users that need a password", async () => {
  const { READ, WRITE, READWRITE } = Permission_Type;
  const permissions = [
    [READ, "\0", "\0"],
    [READWRITE, "/one", ""],
    [WRITE, "a,\xff", "m"],
    [READWRITE, "svc-", "svc."],
    [READ, "z", "\0"],
  ] as const;
  for (const name of ["root", "app"]) await there.call("roleAdd", { name });
  for (const [permType, key, end] of permissions) {
    await there.call("roleGrantPermission", {
      name: "app",
      perm: { permType, key: bytes(key), rangeEnd: bytes(end) },
    });
  }
  for (const [user, role] of [
    ["root", "root"],
    ["ann@example.com", "app"],
    ["leaver", "app"],
  ] as const) {
    await there.call("userAdd", { name: user, password: "password1" });
    await there.call("userGrantRole", { user, role });
  }
  await there.call("authEnable", {});
  const root = there.withToken(
    (await there.call("authenticate", { name: "root", password: "password1" })).token,
  );
  // A login computes a password hash, which takes seconds on a busy machine.
  const env = { ETCDCTL_USER: "root:password1", QUORATE_TIMEOUT: "60s" };
  const { endpoints } = cluster;
  await root.call("put", { key: bytes("/secret") });
  for (const line of [command(), ["mirror", "--from", source.endpoint]]) {
    expect(await cli(line, { endpoints, env })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("etcd requires authentication and this cluster does not"),
    });
  }
  expect([await everything(here), (await here.call("userList", {})).users]).toEqual([[], []]);

  await using anybody = await cluster.connect({ session: false });
  const { token } = await anybody.auth.enable("operator");
  await using running = new CliProcess(command(), { endpoints, env: { ...env, QUORATE_TOKEN: token } });
  await running.complains(/Following/);
  await root.call("userDelete", { name: "leaver" });
  running.signal("SIGINT");
  const { code, stdout } = await running.end();
  expect([code, JSON.parse(stdout)]).toMatchObject([
    0,
    { roles: 2, users: 2, needPassword: ["ann@example.com"] },
  ]);
  const copy = here.withToken(
    (await here.call("authenticate", { name: "root", password: "password1" })).token,
  );
  expect((await copy.call("roleGet", { role: "app" })).perm).toEqual(
    (await root.call("roleGet", { role: "app" })).perm,
  );
  expect((await copy.call("userList", {})).users).toEqual(["ann@example.com", "operator", "root"]);
  expect((await copy.call("userGet", { name: "ann@example.com" })).roles).toEqual(["app"]);
});

it("an import into a cluster in use reports that it assigns new revisions, and keeps long TTLs and reused leases", async () => {
  await here.call("put", { key: bytes("/mine") });
  const [month, short] = [await grant(MONTH), await grant(600n)];
  await put("/app/month", month);
  await put("/app/waiting", short);
  await using running = new CliProcess(command("--force"), cluster);
  await running.complains(/this cluster has keys, such as \/mine, so keys get new revisions[\s\S]*Following/);
  await moveKey("/app/waiting", "/app/running", short);
  running.signal("SIGINT");
  const { code, stdout } = await running.end();
  expect([code, JSON.parse(stdout)]).toMatchObject([0, { keys: 2, leases: 2, preserved: false }]);
  const leases = (await everything(here))
    .slice(0, 2)
    .map(({ lease: ID }) => here.call("leaseTimeToLive", { ID }));
  expect((await Promise.all(leases)).map(({ grantedTTL }) => grantedTTL)).toEqual([MONTH, 600n]);
});

it("importing a subtree does not interrupt existing watches, and preserves revisions only on request", async () => {
  for (const value of ["1", "2"]) await put("/app/a", 0n, value);
  const watch = here.watch();
  watch.send({ case: "createRequest", value: { key: bytes("/app/a") } });
  await watch.until((responses) => responses.length > 0);
  const subtree = (...flags: string[]) => cli(command("/app", "--until-caught-up", ...flags), cluster);
  expect(JSON.parse((await subtree()).stdout)).toMatchObject({ preserved: false });
  expect((await watch.until((responses) => responses.length > 1))[1]?.events).toHaveLength(1);
  watch.end();
  expect(await subtree("--preserve", "--force")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("cannot preserve"),
  });
  await here.call("deleteRange", { key: bytes("/app/a") });
  expect((await subtree("--preserve")).code).toBe(0);
  expect(await everything(here)).toEqual(await everything(there));
});

it("an import reports a key that exceeds a quota, and keys skipped because the argument is not a prefix", async () => {
  await put("svc-1");
  const prefix = await cli(command("svc-", "--until-caught-up"), cluster);
  expect(prefix.stderr).toContain("not a prefix: etcd:svc-1 was not copied");
  await using client = await connect(cluster.endpoints);
  await client.quota.set("/app", { bytesMax: 100 });
  await put("/app/a");
  await put("/app/large", 0n, "x".repeat(200));
  const { code, stderr } = await cli(command("--until-caught-up"), cluster);
  expect([code === 0, stderr]).toEqual([
    false,
    expect.stringContaining("cannot copy /app/large (200 bytes)"),
  ]);
});

it("an imported lease can be used by every user with write permission on its keys", async () => {
  const lease = await grant(600n);
  await put("/app/lock", lease);
  await there.call("roleAdd", { name: "app" });
  const perm = { permType: Permission_Type.READWRITE, key: bytes("/app/"), rangeEnd: bytes("/app0") };
  await there.call("roleGrantPermission", { name: "app", perm });
  const users = ["root", "ann", "bob"];
  for (const name of users) await there.call("userAdd", { name, password: "password1" });
  await there.call("userGrantRole", { user: "root", role: "root" });
  await there.call("userGrantRole", { user: "ann", role: "app" });
  expect((await cli(command("--until-caught-up"), cluster)).code).toBe(0);
  for (const name of users) await here.call("userChangePassword", { name, password: "password1" });
  await here.call("authEnable", {});
  const login = async (name: string): Promise<EtcdClient> =>
    here.withToken((await here.call("authenticate", { name, password: "password1" })).token);
  const [ann, bob] = [await login("ann"), await login("bob")];
  await expect(bob.keepAlive(lease)).rejects.toThrow("permission denied");
  await expect(bob.call("leaseRevoke", { ID: lease })).rejects.toThrow("permission denied");
  expect(await ann.keepAlive(lease)).toBe(600);
  await ann.call("put", { key: bytes("/app/other"), lease });
  await ann.call("leaseRevoke", { ID: lease });
});

it("imports values above the default limit once the cluster's limit is raised", async () => {
  const LIMIT = 10_485_760;
  await using raised = await startSource(LIMIT);
  const large = new EtcdClient(raised.endpoint);
  onTestFinished(() => large.close());
  await large.call("put", { key: bytes("/large"), value: randomBytes(LIMIT - 1_024) });
  await large.call("put", { key: bytes("/small") });
  const args = ["import", "etcd", "--from", raised.endpoint, "--until-caught-up", "--timeout", "120s"];
  expect((await cli(args, cluster)).stderr).toMatch(/cannot copy \/large .*--value-bytes-max/);
  await using target = await LocalCluster.start({ nodes: 1, flags: [`--value-bytes-max=${LIMIT}`] });
  expect(await cli(args, target)).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^2 keys.*\nrevisions, versions/),
  });
});
