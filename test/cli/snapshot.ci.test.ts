import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import {
  existsSync,
  globSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { encodeSnapshotFile, SnapshotReader } from "#common/backup/snapshot-file";
import { Compacted, PermissionDenied, type Quorate, Unauthenticated } from "#sdk";
import { Database } from "../cluster/database.test-support.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { type CliEnd, CliProcess, cli } from "./cli-run.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-snapshot-"));
const file = join(dir, "saved.snapshot");
const auditLog = join(dir, "audit.log");
const paths = ["/orders/1", "/large", "/leased", "/deleted"];
let cluster: LocalCluster;
let root: Quorate;
let rootToken: string;
let readerToken: string;
let revision: number;

const as = (token: string) => ({ endpoints: cluster.endpoints, env: { QUORATE_TOKEN: token } });
const restoring = (from: string, to: string, peer = "127.0.0.1:1"): string[] => [
  ...["snapshot", "restore", from, "--to", to, "--name", "n1", "--peer-address", peer],
];
const failure = (code: number, text: string): CliEnd => ({
  code,
  stdout: "",
  stderr: expect.stringContaining(text),
});

beforeAll(async () => {
  cluster = await LocalCluster.start({ flags: ["--audit-log", auditLog] });
  await using anybody = await cluster.connect({ session: false });
  rootToken = (await anybody.auth.enable()).token;
  root = await cluster.connect({ token: rootToken });
  await root.auth.setRole("reader", { rules: [{ path: "/", recursive: true, rights: ["read"] }] });
  await root.auth.setUser("reader", ["reader"]);
  readerToken = (await root.auth.createToken("reader")).secret;
  await root.quota.set("/orders", { keysMax: 5 });
  for (const value of ["a", "b", "c"]) await root.put("/orders/1", value);
  await root.put("/deleted", "x");
  await root.delete("/deleted");
  await root.put("/leased", "x", { lease: (await root.grantLease(600_000)).id });
  ({ revision } = await root.put("/large", randomBytes(300_000)));
  const follower = ((await cluster.waitForLeader()) + 1) % cluster.size;
  const endpoints = cluster.endpoints.slice(follower, follower + 1);
  expect(await cli(["snapshot", "save", file], { ...as(rootToken), endpoints })).toMatchObject({
    code: 0,
    stderr: "",
  });
});

afterAll(async () => {
  await root?.close();
  await cluster?.[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

it("snapshot save writes an owner-only file that includes the last acknowledged write, and is audited", async () => {
  expect(statSync(file).mode & 0o777).toBe(0o600);
  const { stdout } = await cli(["snapshot", "verify", file, "--output", "json"]);
  expect(JSON.parse(stdout)).toMatchObject({ revision, history: root.historyId, stateVerified: true });
  await eventually(() => /SaveSnapshot/i.test(readFileSync(auditLog, "utf8")), "the audit record");
});

it("restores keys, leases, quotas and users into a new cluster, which can grow", async () => {
  await using fresh = await LocalCluster.start({ nodes: 1 });
  await fresh.kill(0);
  const to = join(fresh.dir, "restored");
  expect(await cli(restoring(file, to, fresh.peerAddress(0)))).toMatchObject({ code: 0, stderr: "" });
  expect(await cli(["inspect", to])).toMatchObject({ code: 0, stdout: expect.stringContaining("recovered") });
  fresh.launch(0, ["--data-dir", to]);
  await fresh.waitForLeader();
  await using client = await fresh.connect({ token: rootToken });
  for (const path of paths) expect(await client.get(path)).toEqual(await root.get(path));
  expect(await client.quota.list()).toMatchObject([{ path: "/orders", keysMax: 5 }]);
  await client.revokeLease((await client.get("/leased"))?.lease ?? 0);
  expect(await client.get("/leased")).toBeUndefined();

  expect(client.historyId).not.toBe(root.historyId);
  expect((await client.status()).clusterId).not.toBe((await root.status()).clusterId);
  expect((await client.put("/new", "x")).revision).toBeGreaterThan(revision + 1_000_000_000);
  await expect(client.get("/orders/1", { revision })).rejects.toThrow(Compacted);

  await using reader = await fresh.connect({ token: readerToken });
  await expect(reader.put("/new", "y")).rejects.toThrow(PermissionDenied);
  await expect(fresh.connect()).rejects.toThrow(Unauthenticated);

  const added = await fresh.newNode();
  await client.addMember("n2", fresh.peerAddress(added));
  fresh.launch(added);
  await eventually(async () => ((await fresh.tryStatus(added))?.revision ?? 0) > revision, "the new member");
});

it("a snapshot can be saved to stdout and restored from stdin", async () => {
  await using saving = new CliProcess(["snapshot", "save", "-"], as(rootToken));
  expect((await saving.end()).code).toBe(0);
  const args = [...restoring("-", join(dir, "piped")), "--raise-by", "5", "--output", "json"];
  expect(JSON.parse((await cli(args, { input: saving.bytes })).stdout)).toMatchObject({
    revision: revision + 5,
  });
});

it.each([
  ["it is truncated", (bytes: Buffer) => bytes.subarray(0, -1_000)],
  ["its checksum is wrong", (bytes: Buffer) => bytes.fill("damage", 100_000, 100_006)],
  ["unrecognised header", () => ""],
])("restore rejects an invalid snapshot, and leaves the directory empty: %s", async (why, damage) => {
  const [damaged, to] = [join(dir, "damaged"), join(dir, why)];
  writeFileSync(damaged, damage(readFileSync(file)));
  expect(await cli(["snapshot", "verify", damaged])).toEqual(failure(1, why));
  expect(await cli(restoring(damaged, to))).toEqual(failure(1, why));
  expect(readdirSync(to)).toEqual([]);
});

/** Writes a snapshot with a correct checksum, whose state has been changed by `sql`. */
async function changedBy(sql: string): Promise<string> {
  const [state, damaged, reader] = [join(dir, "state.db"), join(dir, "damaged"), new SnapshotReader()];
  writeFileSync(state, reader.add(readFileSync(file)));
  new Database(state).exec(sql).close();
  await writeFile(
    damaged,
    encodeSnapshotFile({ ...reader.end(), stateBytes: statSync(state).size }, [readFileSync(state)]),
  );
  return damaged;
}

it("snapshot verify accepts the snapshots of all releases", async () => {
  const released = join(import.meta.dirname, "../promises/released");
  const verdicts = [];
  for (const release of readdirSync(released).filter((name) =>
    existsSync(join(released, name, "data.tar.gz")),
  )) {
    const folder = mkdtempSync(join(dir, "released-"));
    execFileSync("tar", ["-xzf", join(released, release, "data.tar.gz"), "-C", folder]);
    for (const snapshot of globSync(join(folder, "**/*.snapshot")))
      verdicts.push((await cli(["snapshot", "verify", snapshot])).code);
  }
  expect(verdicts.length).toBeGreaterThanOrEqual(8);
  expect(new Set(verdicts)).toEqual(new Set([0]));
});

it("snapshot verify does not vouch for the state of a version that kept no inventory", async () => {
  const damaged = await changedBy("DELETE FROM quota; DROP TABLE inventory");
  const { stdout, stderr } = await cli(["snapshot", "verify", damaged, "--output", "json"]);
  expect([JSON.parse(stdout).stateVerified, stderr]).toEqual([false, expect.stringContaining("restore it")]);
  expect(await cli(restoring(damaged, join(dir, "unused")))).toMatchObject({ code: 1 });
});

it.each([
  "DELETE FROM lease",
  "DELETE FROM quota",
  "DELETE FROM change WHERE seq = 2",
  "UPDATE meta SET hash = '0'",
])("verify and restore both reject an invalid snapshot with a correct checksum: %s", async (damage) => {
  const damaged = await changedBy(damage);
  const refusal = { code: 1, stderr: expect.stringMatching(/instead of|is damaged|not match/) };
  expect(await cli(["snapshot", "verify", damaged])).toMatchObject(refusal);
  expect(await cli(restoring(damaged, join(dir, "unused")))).toMatchObject(refusal);
});

it("without a temporary directory, snapshot verify checks only the checksum and reports that", async () => {
  vi.stubEnv("TMPDIR", join(dir, "none"));
  const { code, stdout, stderr } = await cli(["snapshot", "verify", file, "--output", "json"]).finally(() =>
    vi.unstubAllEnvs(),
  );
  expect([code, JSON.parse(stdout).stateVerified]).toEqual([0, false]);
  expect(stderr).toContain("only the checksum was verified");
});

it("snapshot restore rejects a non-empty directory, a missing file, and an invalid revision", async () => {
  expect(await cli(restoring(file, dir))).toEqual(failure(2, "is not empty"));
  const to = join(dir, "unused");
  expect(await cli(restoring(join(dir, "none"), to))).toEqual(failure(1, "cannot read"));
  expect(await cli([...restoring(file, to), "--raise-by", String(2 ** 52)])).toEqual(
    failure(2, "cannot raise"),
  );
});

it("suggests the right command when a snapshot is given instead of a backup, or vice versa", async () => {
  const logical = join(dir, "logical.quorate");
  await cli(["backup", "create", logical], as(rootToken));
  expect(await cli(restoring(logical, join(dir, "other")))).toEqual(failure(1, "`quorate backup restore`"));
  expect(await cli(["backup", "restore", file], as(rootToken))).toEqual(
    failure(1, "`quorate snapshot restore`"),
  );
  const input = gzipSync(readFileSync(file));
  expect(await cli(["backup", "verify", "-"], { input })).toEqual(failure(1, "compressed snapshot"));
});

it("snapshots require an administrator, even after authentication is turned off", async () => {
  const saving = ["snapshot", "save", join(dir, "denied")];
  expect((await cli(saving, as(readerToken))).stderr).toContain("administrator");
  await using nobody = await cluster.connect({ session: false });
  await expect(nobody.saveSnapshot().next()).rejects.toThrow(Unauthenticated);
  await root.auth.disable();
  await cluster.waitForAgreement();
  await expect(nobody.saveSnapshot().next()).rejects.toThrow(PermissionDenied);
  expect(readdirSync(dir).filter((name) => name.startsWith("denied"))).toEqual([]);
  expect((await cli(saving, as(rootToken))).code).toBe(0);
});
