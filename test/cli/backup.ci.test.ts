import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, it } from "vitest";
import { Compacted, CompareFailed, HistoryChanged } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { cli } from "./cli-run.ts";

let from: LocalCluster;
let to: LocalCluster;
let dir: string;

beforeAll(async () => {
  [from, to] = await Promise.all([LocalCluster.start({ nodes: 1 }), LocalCluster.start({ nodes: 1 })]);
  dir = mkdtempSync(join(tmpdir(), "quorate-backup-"));
});

afterAll(async () => {
  await from[Symbol.asyncDispose]();
  await to[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

it("restores all keys and values into a new cluster, including binary ones", async () => {
  await using quorate = await from.connect();
  const bytes = Buffer.from(Array.from({ length: 70_000 }, (_, at) => at % 256));
  await Promise.all(Array.from({ length: 300 }, (_, i) => quorate.put(`/a/${i}`, `value ${i}`)));
  await quorate.put("/bytes", bytes);
  await quorate.put("/leased", "x", { lease: "session" });
  await quorate.quota.set("/a", { keysMax: 1_000 });
  const file = join(dir, "all.quorate");
  const made = await cli(["backup", "create", file], from);
  expect(made).toMatchObject({ code: 0, stderr: "" });
  expect(made.stdout).toMatch(/302 keys as of revision \d+\n$/);
  expect((await cli(["backup", "verify", file])).stdout).toMatch(/is valid: 302 keys/);

  const restored = await cli(["backup", "restore", file], to);
  expect(restored).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/^quorate: left out 1 key .*\n {2}\/leased\n$/),
  });
  expect(restored.stdout).toMatch(/^restored 301 keys .*, without 1 key attached to a lease .* session\n$/);
  await using other = await to.connect();
  expect(bytes.equals((await other.get("/bytes"))?.value ?? Buffer.alloc(0))).toBe(true);
  expect((await other.stat("/a")).keys).toBe(300);
  expect(await other.quota.get("/a")).toMatchObject({ keysMax: 1_000 });

  const again = await cli(["backup", "restore", file], to);
  expect(again).toMatchObject({ code: 1, stderr: expect.stringContaining("already has keys") });
  expect((await cli(["backup", "restore", file, "--force"], to)).code).toBe(0);
});

it("backs up an earlier revision, unless it was compacted", async () => {
  await using quorate = await from.connect();
  const { revision } = await quorate.put("/mistake/a", "1");
  await quorate.delete("/mistake", { recursive: true });
  const file = join(dir, "before.quorate");
  const made = await cli(["backup", "create", file, "--revision", String(revision)], from);
  expect(made.stdout).toMatch(new RegExp(` as of revision ${revision}\n$`));
  const lines = gunzipSync(readFileSync(file)).toString().split("\n");
  expect(lines.filter((line) => line.includes('"/mistake/a"'))).toHaveLength(1);
  const future = await cli(["backup", "create", file, "--revision", String(revision + 1_000)], from);
  expect(future).toMatchObject({ code: 1, stdout: "" });
});

it("clients of the old cluster cannot resume their watches after a restore", async () => {
  await using old = await from.connect();
  const { revision } = await old.put("/remembered", "1");
  const lock = await old.lock("/lock");
  const file = join(dir, "old.quorate");
  expect((await cli(["backup", "create", file], from)).code).toBe(0);
  await using fresh = await LocalCluster.start({ nodes: 1 });
  expect(await cli(["backup", "restore", file], fresh)).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("/lock/"),
  });

  await using client = await fresh.connect();
  const entry = await client.get("/remembered");
  expect(entry?.modRevision).toBeGreaterThan(revision + 1_000_000_000);
  expect((await client.lock("/lock")).token).toBeGreaterThan(lock.token);
  // A client that saved only the revision.
  await expect(client.watch("/remembered", { fromRevision: revision + 1 }).next()).rejects.toThrow(Compacted);
  await expect(client.get("/remembered", { revision })).rejects.toThrow(Compacted);
  await expect(client.put("/remembered", "2", { ifModRevision: revision })).rejects.toThrow(CompareFailed);
  // A client that saved the history ID too.
  const history = old.historyId ?? "";
  await expect(client.get("/remembered", { history })).rejects.toThrow(HistoryChanged);
  const watched = await cli(["watch", "/remembered", "--from-revision", String(revision)], fresh);
  expect(watched).toMatchObject({ code: 1, stderr: expect.stringMatching(/compacted/) });

  await using plain = await LocalCluster.start({ nodes: 1 });
  expect((await cli(["backup", "restore", file, "--raise-by", "0"], plain)).code).toBe(0);
  await using other = await plain.connect();
  expect((await other.get("/remembered"))?.modRevision).toBeLessThan(1_000);
});

it("restore rejects a truncated or corrupt backup, and writes nothing", async () => {
  const file = join(dir, "whole.quorate");
  await cli(["backup", "create", file], from);
  const whole = readFileSync(file);
  const damaged = join(dir, "damaged.quorate");
  const flipped = Buffer.from(whole);
  flipped[whole.length >> 1] = (flipped[whole.length >> 1] ?? 0) ^ 0xff;
  for (const bytes of [whole.subarray(0, whole.length - 100), flipped, Buffer.from("{}")]) {
    writeFileSync(damaged, bytes);
    const { code, stderr } = await cli(["backup", "verify", damaged]);
    expect([code, stderr]).toEqual([1, expect.stringContaining("is not a valid backup")]);
    expect((await cli(["backup", "restore", damaged, "--force"], to)).code).toBe(1);
  }
});
