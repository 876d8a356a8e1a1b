import { createHash } from "node:crypto";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, it } from "vitest";
import { PermissionDenied, type Quorate, Unauthenticated } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { type CliEnd, cli } from "./cli-run.ts";

let secured: LocalCluster;
let root: Quorate;
let rootToken: string;
let shopToken: string;
let loginToken: string;
/** A revision from before authentication was enabled. */
let revisionBefore: number;
let dir: string;
/** A backup of the secured cluster, taken by its administrator. */
let file: string;

/** Enough tokens that restoring them takes several batches. */
const TOKENS = 300;

beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), "quorate-backup-users-"));
  file = join(dir, "secured.quorate");
  const flags = ["--backup-dir", join(dir, "scheduled"), "--backup-every-ms", "1000"];
  secured = await LocalCluster.start({ nodes: 1, flags });
  await using anybody = await secured.connect({ session: false });
  revisionBefore = (await anybody.put("/orders/1", "open")).revision;
  rootToken = (await anybody.auth.enable()).token;
  root = await secured.connect({ token: rootToken, requestTimeoutMs: 60_000 });
  await root.put("/orders/1", "a");
  await root.put("/orders/secret", "b");
  const orders = { path: "/orders", recursive: true } as const;
  await root.auth.setRole("orders", { rules: [{ ...orders, rights: ["read"] }] });
  const hidden = { path: "/orders/secret", rights: ["read"], deny: true } as const;
  await root.auth.setRole("veiled", { rules: [hidden] });
  await root.auth.setUser("shop", ["orders", "veiled"], { requestsPerSecondMax: 5_000 });
  shopToken = (await root.auth.createToken("shop", { note: "Zürich" })).secret;
  await Promise.all(Array.from({ length: TOKENS }, () => root.auth.createToken("shop")));
  await root.auth.setPassword("shop", "correct horse");
  loginToken = (await root.auth.login("shop", "correct horse")).token;
  await root.auth.setRole("auditor", { rules: [{ path: "/", recursive: true, rights: ["read"] }] });
  await root.auth.setUser("auditor", ["auditor"]);
  const made = await asRoot(["backup", "create", file], secured);
  expect(made).toMatchObject({ code: 0, stderr: "" });
  expect(made.stdout).toMatch(/2 keys and 3 users as of revision/);
});

afterAll(async () => {
  await root?.close();
  await secured?.[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

function asRoot(args: readonly string[], { endpoints }: LocalCluster, token = rootToken): Promise<CliEnd> {
  return cli(args, { endpoints, env: { QUORATE_TOKEN: token } });
}

const howToRegain = expect.stringMatching(/^note: .*quorate runbook lost-administrator`\n$/);

/** Decompresses a backup and returns its lines. */
const linesOf = (path: string): string[] => gunzipSync(readFileSync(path)).toString().split("\n");

it("restores users, roles, passwords and tokens with the keys, and requires authentication from the start", async () => {
  await using fresh = await LocalCluster.start({ nodes: 1 });
  // Credentials created on the target before the restore must not grant access afterwards.
  await using stranger = await fresh.connect();
  await stranger.auth.setRole("orders", { administrator: true });
  const told: string[] = [];
  const watch = async (): Promise<void> => {
    for await (const { path } of stranger.watch("/", { recursive: true })) told.push(path);
  };
  const watched = expect(watch()).rejects.toThrow(Unauthenticated);
  const restored = await cli(["backup", "restore", file], fresh);
  expect(restored).toMatchObject({ code: 0, stderr: howToRegain });
  expect(restored.stdout).toMatch(/^restored 2 keys and 3 users .*\nauthentication is on, as in the backup/);

  await expect(fresh.connect()).rejects.toThrow(Unauthenticated);
  await watched;
  expect(told).toEqual([]);
  await using shop = await fresh.connect({ token: shopToken });
  expect((await shop.get("/orders/1"))?.text()).toBe("a");
  await expect(shop.get("/orders/secret")).rejects.toThrow(PermissionDenied);
  await expect(shop.put("/orders/1", "c")).rejects.toThrow(PermissionDenied);
  await using byPassword = await fresh.connect({ user: "shop", password: "correct horse" });
  expect((await byPassword.auth.whoAmI()).user).toBe("shop");
  // The signing key is not backed up, because anyone who had it could forge login tokens.
  await expect(fresh.connect({ token: loginToken })).rejects.toThrow(Unauthenticated);
  await using again = await fresh.connect({ token: rootToken });
  const known = (each: Quorate) =>
    Promise.all([each.auth.listUsers(), each.auth.listRoles(), each.auth.listTokens()]);
  expect(await known(again)).toEqual(await known(root));
});

it("a backup of a revision from before authentication still includes the current users", async () => {
  const before = join(dir, "before.quorate");
  const made = await asRoot(["backup", "create", before, "--revision", String(revisionBefore)], secured);
  expect(made).toMatchObject({ code: 0, stderr: "" });
  const verified = await cli(["backup", "verify", before, "--output", "json"]);
  expect(JSON.parse(verified.stdout)).toMatchObject({ keys: 1, users: 3, authentication: true });
});

it("a backup contains no plaintext secret, and is readable only by its owner", async () => {
  expect(statSync(file).mode & 0o777).toBe(0o600);
  const text = linesOf(file).join("\n");
  expect(text).toContain('"auth":"password"');
  for (const secret of [rootToken, shopToken, "correct horse", "tokenKey"])
    expect(text).not.toContain(secret);
  const verified = await cli(["backup", "verify", file, "--output", "json"]);
  expect(JSON.parse(verified.stdout)).toMatchObject({ keys: 2, users: 3, authentication: true });
});

it("a backup taken by the servers includes users too", async () => {
  const scheduled = join(dir, "scheduled");
  const newest = (): string => {
    const names = readdirSync(scheduled).filter((name) => name.endsWith(".quorate"));
    return join(scheduled, names.sort().at(-1) ?? "");
  };
  await eventually(() => linesOf(newest()).length >= linesOf(file).length, "a backup with all of it");
  const made = newest();
  expect(statSync(made).mode & 0o777).toBe(0o600);
  await using fresh = await LocalCluster.start();
  expect(await cli(["backup", "restore", made], fresh)).toMatchObject({ code: 0, stderr: howToRegain });
  await using shop = await fresh.connect({ token: shopToken });
  expect((await shop.get("/orders/1"))?.text()).toBe("a");
  await expect(shop.get("/orders/secret")).rejects.toThrow(PermissionDenied);
});

it("a non-administrator's backup needs --partial and omits users, and restoring without users requires authentication on the target", async () => {
  const { secret } = await root.auth.createToken("auditor");
  const plain = join(dir, "plain.quorate");
  for (const flags of [[], ["--without-users"]]) {
    const refused = await asRoot(["backup", "create", plain, ...flags], secured, secret);
    expect(refused).toMatchObject({ code: 8, stderr: expect.stringContaining("--partial") });
  }
  expect(existsSync(plain)).toBe(false);
  const made = await asRoot(["backup", "create", plain, "--partial"], secured, secret);
  expect(made).toMatchObject({
    code: 0,
    stderr: expect.stringContaining("requires an administrator's token"),
  });
  expect((await cli(["backup", "verify", plain])).stdout).toContain(
    "but partial: 2 keys, without users, as of",
  );
  expect(linesOf(plain)).toHaveLength(5);

  await using open = await LocalCluster.start({ nodes: 1 });
  for (const args of [[plain], [file, "--without-users"], [plain, "--force"]]) {
    const refused = await cli(["backup", "restore", ...args], open);
    expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining("quorate auth enable") });
  }
  await using anybody = await open.connect({ session: false });
  expect((await anybody.list("/")).nodes).toEqual([]);
  const { token } = await anybody.auth.enable("other");
  expect(await asRoot(["backup", "restore", file], open, token)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("already has users"),
  });
  const restored = await asRoot(["backup", "restore", file, "--without-users"], open, token);
  expect(restored).toMatchObject({ code: 0, stderr: "" });
  await using other = await open.connect({ token });
  expect((await other.get("/orders/1"))?.text()).toBe("a");
  expect((await other.auth.listUsers()).map(({ name }) => name)).toEqual(["other"]);
  // With --force, the backup's users replace the existing ones, including the caller.
  const forced = await asRoot(["backup", "restore", file, "--force"], open, token);
  expect(forced).toMatchObject({ code: 0, stderr: howToRegain });
  await expect(open.connect({ token })).rejects.toThrow(Unauthenticated);
  expect((await asRoot(["auth", "whoami"], open)).stdout).toContain("everything");
});

it("an interrupted restore leaves the cluster accessible only to administrators, and can be retried", async () => {
  await using fresh = await LocalCluster.start({ nodes: 1 });
  await using anybody = await fresh.connect({ session: false });
  const { records } = await root.auth.save();
  const first = records.filter((line) => /"name":"administrator"|"root"/.test(line));
  await anybody.auth.restore(first, { enabled: true });
  await expect(fresh.connect()).rejects.toThrow(Unauthenticated);
  await using able = await fresh.connect({ token: rootToken });
  expect((await able.auth.whoAmI()).administrator).toBe(true);
  const refused = await asRoot(["backup", "restore", file], fresh);
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining("already has users") });
  expect(await asRoot(["backup", "restore", file, "--force"], fresh)).toMatchObject({ code: 0, stderr: "" });
  // The bulk tokens, plus those created with the users.
  expect(await able.auth.listTokens()).toHaveLength(TOKENS + 2);
});

it("a backup needs an administrator if the cluster has one, although authentication is off", async () => {
  await using open = await LocalCluster.start({ nodes: 1 });
  await using anybody = await open.connect({ session: false });
  await anybody.auth.setRole("all", { administrator: true });
  await anybody.auth.setUser("shop", []);
  const create = ["backup", "create", join(dir, "open.quorate")];
  expect(await cli(create, open)).toMatchObject({ code: 0, stdout: expect.stringContaining("1 user") });
  await anybody.auth.setUser("shop", ["all"]);
  expect(await cli(create, open)).toMatchObject({
    code: 8,
    stderr: expect.stringContaining("--without-users"),
  });
  expect(await cli([...create, "--without-users"], open)).toMatchObject({ code: 0, stderr: "" });
});

it("applications neither get into a restored cluster nor follow it until its keys are complete", async () => {
  const large = join(dir, "large.quorate");
  await root.put("/orders/large", "x".repeat(300_000));
  await asRoot(["backup", "create", large], secured);
  await root.delete("/orders/large");
  await using fresh = await LocalCluster.start({ nodes: 1 });
  await using anybody = await fresh.connect({ session: false });
  // The backup has no such quota, so it stays, and makes the restore fail among the keys.
  await anybody.quota.set("/orders", { bytesMax: 1_000 });
  expect((await cli(["backup", "restore", large], fresh)).stderr).toContain("quota");
  await expect(fresh.connect({ token: shopToken })).rejects.toThrow(Unauthenticated);
  await using able = await fresh.connect({ token: rootToken });
  expect((await able.status()).continues).toBeUndefined();

  await able.quota.set("/orders", { bytesMax: 1_000_000 });
  expect(await asRoot(["backup", "restore", large, "--force"], fresh)).toMatchObject({ code: 0 });
  await using shop = await fresh.connect({ token: shopToken });
  expect((await shop.status()).continues).toEqual([root.historyId]);

  // A client that has missed this restore also follows the next one.
  await asRoot(["backup", "create", large], fresh);
  await using third = await LocalCluster.start({ nodes: 1 });
  await cli(["backup", "restore", large], third);
  await using late = await third.connect({ token: shopToken });
  expect((await late.status()).continues).toEqual([able.historyId, root.historyId]);
});

it("a backup from an older version is restored without users", async () => {
  const old = join(dir, "old.quorate");
  const head = { quorateBackup: 1, created: "2026-12-21T03:00:00Z", revision: 7, history: null, quotas: [] };
  const key = { key: "/a", value: "1", createRevision: 7, modRevision: 7, version: 1, lease: 0 };
  const text = `${JSON.stringify(head)}\n${JSON.stringify(key)}\n`;
  const sha256 = createHash("sha256").update(text).digest("hex");
  writeFileSync(old, gzipSync(`${text}${JSON.stringify({ keys: 1, sha256 })}\n`));
  expect((await cli(["backup", "verify", old])).stdout).toContain("1 key, without users, as of revision 7");
  await using fresh = await LocalCluster.start({ nodes: 1 });
  expect(await cli(["backup", "restore", old], fresh)).toMatchObject({ code: 0, stderr: "" });
  await using client = await fresh.connect();
  expect((await client.get("/a"))?.text()).toBe("1");
});
