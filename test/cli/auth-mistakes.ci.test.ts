import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { cli } from "./cli-run.ts";

let cluster: LocalCluster;
let token: string;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  await using anybody = await cluster.connect({ session: false });
  await anybody.put("/secrets/db", "hunter2");
  const rules = [
    { deny: false, rights: ["read"], key: "", recursive: true },
    { deny: true, rights: ["read"], key: "/secrets", recursive: false },
    { deny: true, rights: ["read"], key: "/secrets/*", recursive: false },
    { deny: true, rights: ["read"], key: "/keys", recursive: true },
  ];
  const oldRole = { auth: "role", name: "old", record: { administrator: false, rules } };
  await anybody.auth.restore([JSON.stringify(oldRole)]);
  token = (await anybody.auth.enable()).token;
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

const quorate = (...args) => cli(args, { endpoints: cluster.endpoints, env: { QUORATE_TOKEN: token } });
const readAll = { rights: ["read"], path: "/", recursive: true };

/** Whether a user with the role may read /secrets and /secrets/db. */
async function readable(role: string): Promise<boolean[]> {
  await using root = await cluster.connect({ session: false, token });
  await root.auth.setUser("ann", [role]);
  const decisions = ["/secrets", "/secrets/db"].map((path) => root.auth.check("ann", "read", path));
  return (await Promise.all(decisions)).map(({ allowed }) => allowed);
}

it("a denied path includes its subtree, however the rule is set", async () => {
  await quorate("role", "set", "staff", "--allow", "read:/", "--deny", "read:/secrets");
  expect(await readable("staff")).toEqual([false, false]);
  await using root = await cluster.connect({ session: false, token });
  // The SDK sends what a client of the protocol sends by default.
  const deny = { rights: ["read"], path: "/secrets", recursive: false, deny: true };
  await root.auth.setRole("native", { rules: [readAll, deny] });
  expect(await readable("native")).toEqual([false, false]);
});

it("a range denies one key alone", async () => {
  await quorate("role", "set", "one", "--allow", "read:/", "--deny", "read:range:/secrets,/secrets%00");
  expect(await readable("one")).toEqual([false, true]);
});

it.each([
  "/secrets/*",
  "/secrets/*.key",
  "/secrets/.+",
  "/secrets/[a-z]",
  "/secrets/#",
  "/{secrets,keys}",
  "/a,/b",
  "/home/$USER",
  "prefix:/secrets/*",
])("a rule that denies %s is rejected", async (path) => {
  expect(await quorate("role", "set", "pattern", "--deny", `read:${path}`)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("literal path"),
  });
});

it("a key with an asterisk can be denied by its escaped form", async () => {
  expect(await quorate("role", "set", "literal", "--deny", "read:prefix:/a/%2a")).toMatchObject({ code: 0 });
  await quorate("role", "rm", "literal");
});

it("restored rules keep their meaning, and doctor lists the doubtful ones", async () => {
  expect(await readable("old")).toEqual([false, true]);
  const { findings } = JSON.parse((await quorate("doctor", "--output", "json")).stdout);
  expect(findings.filter(({ check }) => check === "deny-rules")).toMatchObject([
    { severity: "risky", problem: 'the role old denies "read:/secrets", but nothing below that key' },
    { severity: "risky", problem: expect.stringContaining('"read:/secrets/*", which is taken literally') },
  ]);
});

it("context set reads a token from stdin, so that it is in no argument", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-context-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const env = { QUORATE_CONTEXTS: join(folder, "contexts.json") };
  const line = ["context", "set", "admin", "--endpoints", cluster.endpoints.join(), "--token", "-"];
  expect(await cli(line, { env })).toMatchObject({ code: 2 });
  expect(await cli(line, { env, input: `${token}\n` })).toMatchObject({ code: 0 });
  expect((await cli(["auth", "whoami", "--context", "admin"], { env })).stdout).toContain("root");
});

it("token rm, given the token itself, names its ID", async () => {
  const { id, secret } = JSON.parse((await quorate("token", "create", "root", "--output", "json")).stdout);
  const { code, stderr } = await quorate("token", "rm", secret);
  expect(code).toBe(2);
  expect(stderr).toContain(id);
  expect(stderr).not.toContain(secret);
});
