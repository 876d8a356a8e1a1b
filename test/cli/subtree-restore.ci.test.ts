import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { jobRecordPath, jobRecordText } from "#common/recipes/job-record";
import type { Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { cli } from "./cli-run.ts";

let cluster: LocalCluster;
let client: Quorate;
let dir: string;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  client = await cluster.connect();
  dir = mkdtempSync(join(tmpdir(), "quorate-subtree-"));
});

afterAll(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

const quorate = (...args: string[]) => cli(args, { endpoints: cluster.endpoints });
const textOf = async (key: string) => (await client.get(key))?.text();

async function putJob(key: string, through: string) {
  await client.put(key, through);
  await client.put(
    jobRecordPath(key),
    jobRecordText({ pattern: "0 3 * * *", timezone: "UTC", since: through, through }),
  );
}

/** Saves the output of a command, and returns the file's path. */
async function saved(args: string[], edit = (text: string) => text) {
  const file = join(dir, "subtree.jsonl");
  writeFileSync(file, edit((await quorate(...args)).stdout));
  return file;
}

it("a restored subtree repeats no ID, job or message, unless asked, and names what it left", async () => {
  const nextId = () => client.ids("/shop/ids", { block: 10 }).next();
  const mail = client.queue("/shop/mail");
  await client.put("/shop/gateway", "a");
  await nextId();
  await mail.send("invoice");
  await putJob("/shop/nightly", "2027-01-01T03:00:00.000Z");
  const file = await saved(["export", "/shop"]);
  expect(await nextId()).toBe(11);
  await client.delete("/shop/mail", { recursive: true });
  await putJob("/shop/nightly", "2027-01-02T03:00:00.000Z");
  await client.delete("/shop/gateway");

  const { code, stderr } = await quorate("import", file);
  expect([code, stderr]).toEqual([1, expect.stringContaining("left out 4 keys of recipes")]);
  expect(await textOf("/shop/gateway")).toBe("a");
  expect(await nextId()).toBe(21);
  expect(await textOf("/shop/nightly")).toBe("2027-01-02T03:00:00.000Z");
  expect((await client.stat("/shop/mail")).keys).toBe(0);
  for (const key of ["/shop/ids", "/shop/nightly", "/shop/mail/messages"]) expect(stderr).toContain(key);

  await quorate("import", file, "--recipes", "/shop/mail", "--recipes", "/shop/nightly");
  expect((await client.stat("/shop/mail")).keys).toBe(1);
  expect(await textOf("/shop/nightly")).toBe("2027-01-01T03:00:00.000Z");
  expect(await nextId()).toBe(31);
});

it("an import that leaves messages out fails, because their originals may be deleted next", async () => {
  await client.queue("/moving/mail").send("invoice");
  const file = await saved(["export", "/moving"]);
  await client.delete("/moving", { recursive: true });
  expect(await quorate("import", file)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("--changed --recipes /"),
  });
  expect((await quorate("import", file, "--changed", "--recipes", "/")).code).toBe(0);
  expect((await client.queue("/moving/mail").count()).ready).toBe(1);
});

it("--prune succeeds beside a queue, and deletes no message or counter, even with --recipes", async () => {
  await client.put("/tidy/gateway", "a");
  const withoutMessages = await saved(["export", "/tidy"]);
  await client.queue("/tidy/mail").send("invoice");
  expect(await quorate("import", withoutMessages, "--prune", "/tidy")).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("/tidy/mail/"),
  });
  const withMessage = await saved(["export", "/tidy"]);
  await client.queue("/tidy/mail").send("reminder");
  await client.ids("/tidy/ids").next();
  expect(await quorate("import", withMessage, "--prune", "/tidy", "--recipes", "/tidy")).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("/tidy/ids"),
  });
  expect((await client.queue("/tidy/mail").count()).ready).toBe(2);
  expect(await client.get("/tidy/ids")).toBeDefined();
});

it("a deleted job does not get its old last run back, but other times and numbers return", async () => {
  const time = "2027-01-01T03:00:00.000Z";
  await putJob("/jobs/nightly", time);
  await client.put("/jobs/nightly-since", time);
  await client.put("/jobs/limit", "10");
  const lock = await client.lock("/jobs/nightly");
  const file = await saved(["export", "/jobs"]);
  await lock.release();
  await client.delete("/jobs", { recursive: true });
  await quorate("import", file);
  const { nodes } = await client.list("/jobs", { recursive: true });
  expect(nodes.map(({ path }) => path)).toEqual(["/jobs/limit", "/jobs/nightly-since"]);
});

it("takes no value for a counter, and keeps the success of `once`", async () => {
  await client.put("/settings/port", "5432");
  const file = await saved(["export", "/settings"]);
  for (const name of ["port", "pool"]) await client.put(`/settings/${name}`, "6432");
  await client.put("/settings/since", "2027-01-01T03:00:00.000Z");
  await quorate("once", "/settings/migrated", "--", "true");
  expect(await quorate("import", file, "--prune", "/settings")).toMatchObject({ code: 0 });
  const { nodes } = await client.list("/settings");
  expect(nodes.map(({ path }) => path)).toEqual(["/settings/migrated", "/settings/port"]);
  expect(await textOf("/settings/port")).toBe("5432");
});

it.each([
  ["jsonl", (text) => text.replace(/.*\n$/, "")],
  ["yaml", (text) => text.slice(0, text.lastIndexOf("---"))],
])("--prune changes nothing with an interrupted export in %s, unless told to", async (format, cut) => {
  for (const name of ["a", "b", "c"]) await client.put(`/part/${name}`, "old");
  const prune = async (edit, ...args) =>
    quorate("import", await saved(["export", "/part", "-o", format], edit), "--prune", "/part", ...args);
  const edited = (text) => text.replace("old", "new");
  expect(await prune((text) => cut(edited(text)))).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("--assume-complete"),
  });
  expect([await textOf("/part/a"), await textOf("/part/c")]).toEqual(["old", "old"]);
  expect(await prune(edited)).toMatchObject({ code: 0 });
  expect(await prune(cut, "--assume-complete")).toMatchObject({ code: 0 });
  expect([await textOf("/part/a"), await textOf("/part/c")]).toEqual(["new", undefined]);
});

it("a deleted counter returns and skips ahead, or raises one that has started again", async () => {
  const nextId = () => client.ids("/lost/ids").next();
  for (let blocks = 0; blocks < 3; blocks++) await nextId();
  const file = await saved(["export", "/lost"]);
  const issued = await nextId();
  await client.delete("/lost", { recursive: true });
  expect(await quorate("import", file, "--changed")).toMatchObject({ code: 0, stderr: "" });
  expect(await nextId()).toBeGreaterThan(issued + 100);

  await client.delete("/lost", { recursive: true });
  await nextId();
  expect(await quorate("import", file, "--changed")).toMatchObject({ code: 0, stderr: "" });
  expect(await nextId()).toBe(301);
});

it("`once` records a success although a quota has no room for its mark", async () => {
  await client.quota.set("/tight", { keysMax: 2 });
  const once = () => quorate("once", "/tight/done", "--", "echo", "ran");
  expect([await once(), await once()]).toMatchObject([
    { code: 0, stdout: "ran\n" },
    { code: 0, stdout: "" },
  ]);
});

it("diff compares a subtree, and which of its keys exist", async () => {
  for (const name of ["a-b", "a/b", "gone", "same"])
    await client.put(`/drift/${name}`, name === "gone" ? "" : "1");
  const from = String((await client.get("/drift/same")).modRevision);
  expect(await quorate("diff", "/drift", "--from", from)).toMatchObject({ code: 0, stdout: "" });
  await client.delete("/drift/gone");
  for (const name of ["a", "a/b"]) await client.put(`/drift/${name}`, name === "a" ? "" : "2");
  const { code, stdout } = await quorate("diff", "/drift", "--from", from);
  expect([code, stdout.match(/(?<=^\+\+\+ )\S+/gm)]).toEqual([1, ["/drift/a", "/drift/a/b", "/drift/gone"]]);
  expect(await quorate("diff", "/drfit", "--from", from)).toMatchObject({ code: 2 });
});

it.each(["backup", "snapshot"])("ids repeats no number after two restores of a %s", async (kind) => {
  const key = `/orders/${kind}`;
  const file = join(dir, `ids.${kind}`);
  await client.ids(key).next();
  await quorate(kind, kind === "backup" ? "create" : "save", file);
  let issued = (await client.ids(key, { block: 1_000_000 }).next()) + 1_000_000;
  for (let restores = 0; restores < 2; restores++) {
    await using other = await LocalCluster.start({ nodes: 1 });
    if (kind === "backup") await cli(["backup", "restore", file], { endpoints: other.endpoints });
    else {
      await other.kill(0);
      const to = other.node(0).dataDir;
      rmSync(to, { recursive: true });
      await cli([
        "snapshot",
        "restore",
        file,
        "--to",
        to,
        "--name",
        "n1",
        "--peer-address",
        other.peerAddress(0),
      ]);
      other.launch(0);
      await other.waitForLeader();
    }
    await using restored = await other.connect();
    const [first, second] = [await restored.ids(key).next(), await restored.ids(key).next()];
    expect([first > issued, second - first]).toEqual([true, 100]);
    issued = second + 100;
  }
});

it.each(["export", "backup"])("a key from an %s returns to its lease, if that is alive", async (source) => {
  const [alive, ended] = await Promise.all([client.grantLease(600_000), client.grantLease(600_000)]);
  await client.put("/leased/alive", "x", { lease: alive.id });
  await client.put("/leased/ended", "x", { lease: ended.id });
  const backup = join(dir, `${source}.quorate`);
  await quorate("backup", "create", backup);
  const command = source === "export" ? ["export", "/leased"] : ["backup", "export", backup, "/leased"];
  const file = await saved(command);
  await client.revokeLease(ended.id);
  await client.delete("/leased", { recursive: true });
  expect((await quorate("import", file)).stderr).toContain("/leased/ended");
  expect(await client.get("/leased/alive")).toMatchObject({ lease: alive.id });
  expect(await client.get("/leased/ended")).toBeUndefined();
  expect((await quorate("import", file, "--changed")).stdout).toBe("imported 0 keys of 1, 0 of them new\n");

  const foreign = await saved(command, (text) => text.replaceAll(/"history":"[^"]+"/g, '"history":"other"'));
  await client.delete("/leased", { recursive: true });
  await quorate("import", foreign);
  expect(await client.get("/leased/alive")).toBeUndefined();
});

it("--prune deletes the data that the file lacks, and leaves the state of recipes", async () => {
  await client.put("/app/old", "a");
  const file = await saved(["export", "/app"]);
  for (const key of ["/app/new", "/apple"]) await client.put(key, "b");
  await client.put("/app/instance", "b", { lease: "session" });
  await client.ids("/app/ids").next();
  await client.queue("/app/mail").send("pending");
  await using _lock = await client.lock("/app/lock");
  const dry = await quorate("import", file, "--prune", "/app", "--dry-run");
  expect(dry.stdout).toBe("- /app/new: b\nwould import 0 keys of 1, 0 of them new, and delete 1\n");
  expect((await client.stat("/app")).keys).toBe(7);
  expect((await quorate("import", file, "--prune", "/app/")).stderr).toContain("/app/ids");
  expect(await textOf("/app/new")).toBeUndefined();
  expect((await client.stat("/app")).keys).toBe(6);

  await client.put("/app/events", "1", { sequential: true, ttlMs: 600_000 });
  const { stdout, stderr } = await quorate("import", file, "--prune", "/app");
  expect([stdout, stderr]).toEqual([
    expect.stringContaining("deleted 1"),
    expect.stringContaining("/app/instance"),
  ]);

  expect(await quorate("import", file, "--prune", "/apple")).toMatchObject({ code: 1 });
  expect(await quorate("import", "--prune", "/apple")).toMatchObject({ code: 2 });
  expect(await textOf("/apple")).toBe("b");
});

it.each(["export", "bare", "backup"])("a deleted key keeps its remaining TTL through: %s", async (source) => {
  await client.put("/ttl/blocked", "fraud", { ttlMs: 3_600_000 });
  const backup = join(dir, "ttl.quorate");
  if (source === "backup") await quorate("backup", "create", backup);
  const commands = {
    export: ["export", "/ttl"],
    bare: ["export", "/ttl", "--bare"],
    backup: ["backup", "export", backup, "/ttl"],
  };
  const file = await saved(commands[source]);
  await client.delete("/ttl", { recursive: true });
  expect(await quorate("import", file)).toMatchObject({ code: 0, stderr: "" });
  const { ttlMs } = await client.get("/ttl/blocked");
  expect(ttlMs).toBeGreaterThan(3_000_000);
  expect(ttlMs).toBeLessThan(3_600_000);
  expect((await quorate("import", file, "--changed")).stdout).toBe("imported 0 keys of 1, 0 of them new\n");
});

it("a key with a TTL returns from a revision before its deletion, which ended its lease", async () => {
  const { revision } = await client.put("/undelete/blocked", "fraud", { ttlMs: 3_600_000 });
  await client.delete("/undelete/blocked");
  await quorate("import", await saved(["export", "/undelete", "--revision", String(revision)]));
  expect((await client.get("/undelete/blocked")).ttlMs).toBeGreaterThan(3_000_000);

  await client.delete("/undelete/blocked");
  expect(await quorate("rollback", "/undelete/blocked")).toMatchObject({ code: 0 });
  expect((await client.get("/undelete/blocked")).ttlMs).toBeLessThan(3_600_000);
});

it("a key with a TTL that came from a backup is exported with its remaining time", async () => {
  await client.put("/again/blocked", "fraud", { ttlMs: 3_600_000 });
  const backup = join(dir, "again.quorate");
  await quorate("backup", "create", backup);
  await using other = await LocalCluster.start({ nodes: 1 });
  await cli(["backup", "restore", backup], { endpoints: other.endpoints });
  const { stdout } = await cli(["export", "/again"], { endpoints: other.endpoints });
  expect(JSON.parse(stdout).remainingMs).toBeGreaterThan(3_000_000);
});
