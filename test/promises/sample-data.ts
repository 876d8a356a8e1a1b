import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect, type Quorate } from "#sdk";
import { contents } from "./data.ts";
import { allKeys, ETCD_EXPECTED, type EtcdExpected, type Post, withNode } from "./etcd-data.ts";
import { runCommand } from "./node.ts";
import { writeWebLocks } from "./web-locks.ts";

/** Small limits, so that the log and the history are compacted. */
const FLAGS =
  "--log-entries-kept 100 --log-bytes-kept 1048576 --history-revisions-kept 150 --history-kept-ms 0";
const DAY_MS = 86_400_000;
const LEASE_IDS = ["7", "9223372036854775807", "-5"];
const LEASE_TTL_SECONDS = "315360000";
const BACKUPS = { files: ["backup.quorate"], physical: "physical.snapshot" };

const base64 = (text: string): string => Buffer.from(text, "latin1").toString("base64");

/** Writes a new data directory, its backups, and the files that list its contents into `folder`. */
export async function writeSampleData(folder: string, version: string): Promise<void> {
  const save = (file: string, json: object): void =>
    writeFileSync(join(folder, file), `${JSON.stringify(json, undefined, 1)}\n`);
  await withNode(join(folder, "data"), FLAGS.split(" "), async (post, node) => {
    const token = await createAdministrator(node.endpoint);
    await using client = await connect(node.endpoint, { sessionTtlMs: DAY_MS, requestTimeoutMs: 60_000 });
    await client.raiseRevision(1, { continues: ["0123456789abcdef"] });
    await writeKeys(client);
    const detachedLock = await writeRecipes(client);
    const webLocks = await writeWebLocks(client);
    const access = await writeThroughEtcd(post);
    await client.put("/last", "");
    for (const file of BACKUPS.files)
      await runCommand("backup", "create", join(folder, file), "--token", token, ...node.target);
    await runCommand("snapshot", "save", join(folder, BACKUPS.physical), "--token", token, ...node.target);

    const kvs = [...(await allKeys(post)).values()];
    const leases = await Promise.all(
      LEASE_IDS.map(async (ID) => {
        const { keys } = await post("lease/timetolive", { ID, keys: true });
        return { ID, grantedTTL: LEASE_TTL_SECONDS, keys };
      }),
    );
    const etcd: EtcdExpected = { count: String(kvs.length), kvs, leases, ...access, backups: BACKUPS };
    save(ETCD_EXPECTED, etcd);
    save("expected.json", {
      made: { version, flags: FLAGS },
      detachedLock,
      webLocks,
      ...(await contents(client)),
    });
    // The node stops first, so that the directory keeps the session and its locks.
    await node.stop("SIGTERM");
  });
}

/** Returns the token that a backup with users requires. Authentication stays off. */
async function createAdministrator(endpoint: string): Promise<string> {
  await using anybody = await connect(endpoint, { session: false });
  const { token } = await anybody.auth.enable();
  await using root = await connect(endpoint, { session: false, token });
  await root.auth.disable();
  return token;
}

async function writeKeys(client: Quorate): Promise<void> {
  for (let n = 0; n < 300; n++) await client.put(`/keys/${n % 10}/k${n % 100}`, `value ${n}`);
  await client.delete("/keys/9", { recursive: true });
  // Values over 1 KiB are stored in a separate table.
  for (const bytes of [0, 1_024, 1_025, 100_000]) await client.put(`/sizes/${bytes}`, "x".repeat(bytes));
  await client.put(
    "/bytes/äöü 鍵",
    new Uint8Array(256).map((_, byte) => byte),
  );
  for (const value of ["small", "large".repeat(300)]) await client.put("/versions/v", value);
  await client.delete("/versions/v");
  await client.put("/versions/v", "again");
  // The lease of the first value ends with it.
  for (const value of ["first", "second"]) await client.put("/expiring/day", value, { ttlMs: DAY_MS });
  await client.quota.set("/tenants", { keysMax: 3, bytesMax: 1_000 });
  await client.put("/tenants/a", "within the quota");
  await client.auth.setRole("orders", {
    rules: [{ rights: ["read", "write"], path: "/orders", recursive: true }],
  });
  await client.auth.setUser("alice", ["orders"]);
}

/** Returns the handle of a detached lock. */
async function writeRecipes(client: Quorate): Promise<unknown> {
  await client.put("/leased", "", { lease: (await client.grantLease(DAY_MS)).id });
  await client.lock("/locks/held");
  await client.semaphore("/semaphores/db", 5);
  await client.campaign("/leader/main", "worker-1");
  await client.queue("/queues/mail").send("a message");
  const ran = new AbortController();
  await client.everyCron("/jobs/often", "* * * * * *", () => ran.abort(), { signal: ran.signal });
  return await client.lockDetached("/locks/detached", DAY_MS);
}

async function writeThroughEtcd(post: Post): Promise<Pick<EtcdExpected, "roles" | "users">> {
  for (const key of ["\0", "\0\xff\n", "/", "/etcd//double", "/etcd/directory/", "no-slash"]) {
    await post("kv/put", { key: base64(key), value: base64(key) });
  }
  for (const ID of LEASE_IDS) {
    await post("lease/grant", { ID, TTL: LEASE_TTL_SECONDS });
    await post("lock/lock", { name: base64(`etcd-locks/${ID}`), lease: ID });
  }
  const perm = { permType: "READWRITE", key: base64("app/"), range_end: base64("app0") };
  await post("auth/role/add", { name: "app" });
  await post("auth/role/grant", { name: "app", perm });
  await post("auth/user/add", { name: "bob", password: "sample" });
  await post("auth/user/grant", { user: "bob", role: "app" });
  return { roles: { app: [perm] }, users: { bob: ["app"] } };
}
