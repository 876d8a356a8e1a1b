import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import { afterAll, beforeAll, expect, it } from "vitest";
import { PermissionDenied, type Quorate } from "#sdk";
import { cli } from "../cli/cli-run.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { EtcdClient, type WatchCall } from "./etcd-client.ts";

const bytes = (text: string): Buffer => Buffer.from(text);
const range = (key: string, end = "") => ({ key: bytes(key), rangeEnd: bytes(end) });
const single = { session: false, requestTimeoutMs: 30_000 } as const;
const denied = { code: status.PERMISSION_DENIED };
const [READ, READWRITE] = [0, 2];

const anna = { name: "anna müller/東京@example.org", password: "x" };
const role = "team:ops";

let cluster: LocalCluster;
let anybody: EtcdClient;
let earlyWatch: WatchCall;
const tokens = { root: "", anna: "" };

/** Sets up users as etcd's documentation does, without creating the root role. */
beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1, etcd: true });
  anybody = new EtcdClient(cluster.etcdEndpoint(0));
  await anybody.call("userAdd", { name: "root", password: "secret" });
  await anybody.call("userGrantRole", { user: "root", role: "root" });
  await anybody.call("userAdd", anna);
  await anybody.call("roleAdd", { name: role });
  await anybody.call("userGrantRole", { user: anna.name, role });
  for (const perm of [
    { permType: READWRITE, ...range("/app", "/apq") },
    { permType: READWRITE, ...range("/locks/", "/locks0") },
    { permType: READ, ...range("a", "g") },
    { permType: READ, ...range("g", "m") },
  ]) {
    await anybody.call("roleGrantPermission", { name: role, perm });
  }
  earlyWatch = anybody.watch();
  earlyWatch.send({ case: "createRequest", value: range("/app") });
  await earlyWatch.until((responses) => responses.length > 0);
  await anybody.call("authEnable", {});
  tokens.root = (await anybody.call("authenticate", { name: "root", password: "secret" })).token;
  tokens.anna = (await anybody.call("authenticate", anna)).token;
});

afterAll(async () => {
  anybody?.close();
  await cluster?.[Symbol.asyncDispose]();
});

it("enabling authentication ends an existing watch with a status that makes clientv3 log in and resume", async () => {
  await anybody.withToken(tokens.root).call("put", { key: bytes("/app") });
  await expect(earlyWatch.until((responses) => responses.length > 1)).rejects.toMatchObject({
    code: status.UNAVAILABLE,
  });
});

it("lists the role root only after it has been added", async () => {
  const root = anybody.withToken(tokens.root);
  expect((await root.call("roleList", {})).roles).toEqual([role]);
  await root.call("roleAdd", { name: "root" });
  expect((await root.call("roleList", {})).roles).toEqual(["root", role]);
  await expect(root.call("roleAdd", { name: "root" })).rejects.toThrow("role name already exists");
  expect((await root.call("userList", {})).users).toEqual([anna.name, "root"]);
});

async function expectAnnasRights(native: Quorate, etcd: EtcdClient): Promise<void> {
  await etcd.call("put", { key: bytes("/apple") });
  await native.put("/apple", "1");
  expect((await native.get("/apple"))?.user).toBe(anna.name);
  await etcd.call("range", range("b", "l"));
  await native.get("etcd:l");
  for (const key of ["/apq", "/locks", "b"]) {
    await expect(etcd.call("put", { key: bytes(key) })).rejects.toMatchObject(denied);
    await expect(native.put(`etcd:${key}`, "")).rejects.toThrow(PermissionDenied);
  }
  await expect(etcd.call("range", range("b", "n"))).rejects.toMatchObject(denied);
  await expect(native.get("etcd:m")).rejects.toThrow(PermissionDenied);
}

it("enforces key-range permissions in both the native and the etcd API", async () => {
  await using native = await cluster.connect({ token: tokens.anna });
  await expectAnnasRights(native, anybody.withToken(tokens.anna));
  await native.list("/locks");
  await using _lock = await native.lock("/locks/one");
});

it("shows and sets key-range permissions on the command line", async () => {
  const quorate = (...words: string[]) =>
    cli([...words, "--endpoints", cluster.endpoints.join(), "--token", tokens.root]);
  const { stdout } = await quorate("role", "ls");
  expect(stdout).toContain("read,watch,write,delete:prefix:/locks/");
  expect(stdout).toContain("read,watch:range:a,g");
  expect((await quorate("auth", "can", anna.name, "read", "range:b,l")).stdout).toMatch(/^yes/);
  await quorate("role", "set", "viewer", "--allow", "read:prefix:", "--deny", "read:prefix:/locks/");
  await quorate("user", "set", "vera", "--role", "viewer");
  expect((await quorate("auth", "can", "vera", "read", "etcd:k")).stdout).toMatch(/^yes/);
  expect((await quorate("auth", "can", "vera", "read", "/locks/a")).stdout).toMatch(/^no: denied by/);
  const { perm } = await anybody.withToken(tokens.root).call("roleGet", { role: "viewer" });
  expect(perm).toMatchObject([{ permType: READ, ...range("\0", "\0") }]);
});

it("rejects a pre-hashed password, and keeps the user's current password", async () => {
  const change = { name: anna.name, hashedPassword: "JDJhJDEwJA==" };
  await expect(anybody.withToken(tokens.root).call("userChangePassword", change)).rejects.toMatchObject({
    code: status.UNIMPLEMENTED,
  });
  expect((await anybody.call("authenticate", anna)).token).not.toBe("");
});

it("serves 1,000 simultaneous logins", async () => {
  const logins = await Promise.all(Array.from({ length: 1_000 }, () => anybody.call("authenticate", anna)));
  expect(logins.filter(({ token }) => token !== "")).toHaveLength(1_000);
});

it("preserves etcd account names, range permissions and shared leases across a backup, restore and restart", async () => {
  const { ID } = await anybody.withToken(tokens.root).call("leaseGrant", { TTL: 3_600n });
  const file = join(cluster.dir, "backup.quorate");
  const saved = await cli([
    "backup",
    "create",
    file,
    "--endpoints",
    cluster.endpoints.join(),
    "--token",
    tokens.root,
  ]);
  expect(saved).toMatchObject({ code: 0 });
  await using restored = await LocalCluster.start({
    nodes: 1,
    etcd: true,
    flags: ["--password-bytes-min", "12"],
  });
  expect(await cli(["backup", "restore", file, "--endpoints", restored.endpoints.join()])).toMatchObject({
    code: 0,
  });
  await restored.shutDown(0);
  restored.launch(0);
  await restored.waitForLeader();
  const etcd = new EtcdClient(restored.etcdEndpoint(0));
  try {
    await using native = await restored.connect({ ...single, user: anna.name, password: anna.password });
    const ofAnna = etcd.withToken((await etcd.call("authenticate", anna)).token);
    await expectAnnasRights(native, ofAnna);
    expect(await ofAnna.keepAlive(ID)).toBe(3_600);
    const root = etcd.withToken(
      (await etcd.call("authenticate", { name: "root", password: "secret" })).token,
    );
    await expect(root.call("userAdd", { name: "new", password: "eleven byte" })).rejects.toThrow("12 to");
  } finally {
    etcd.close();
  }
});

it("reports the status without a token, and accepts a token with the Bearer scheme", async () => {
  expect((await anybody.call("authStatus", {})).enabled).toBe(true);
  await anybody.withToken(`Bearer ${tokens.anna}`).call("range", range("/app"));
  await expect(anybody.withToken("Bearer wrong").call("range", range("/app"))).rejects.toMatchObject({
    code: status.UNAUTHENTICATED,
  });
});
