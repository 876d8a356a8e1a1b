import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { cli } from "./cli-run.ts";
import { hasTmux, Screen } from "./screen.ts";

const secret = "correct horse";
/** On a busy machine, hashing a password takes seconds. */
const longTimeout = { QUORATE_TIMEOUT: "60s" };
let cluster: LocalCluster;
let token: string;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  await using anybody = await cluster.connect({ session: false });
  token = (await anybody.auth.enable()).token;
  await using root = await cluster.connect({ session: false, token });
  await root.auth.setUser("anna", ["administrator"]);
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

it("login reads a password from stdin, and returns a token that identifies the user", async () => {
  const { endpoints } = cluster;
  const env = { QUORATE_TOKEN: token, ...longTimeout };
  expect(await cli(["user", "passwd", "anna"], { endpoints, env })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("no password was given"),
  });
  expect(await cli(["user", "passwd", "anna"], { endpoints, env, input: `${secret}\n` })).toMatchObject({
    code: 0,
  });
  const login = (input: string) =>
    cli(["login", "anna"], { endpoints, input, env: { QUORATE_TOKEN: "old", ...longTimeout } });
  expect(await login("wrong")).toMatchObject({
    code: 8,
    stdout: "",
    stderr:
      "quorate: wrong user or password (if you have forgotten yours, an administrator can set a new one with `quorate user passwd`)\n",
  });
  const { code, stdout } = await login(secret);
  expect(code).toBe(0);
  const own = { endpoints, env: { QUORATE_TOKEN: stdout.trim() } };
  const who = await cli(["auth", "whoami"], own);
  expect(who.stdout).toContain("anna");
});

it("setting a user changes only what is given", async () => {
  const as = { endpoints: cluster.endpoints, env: { QUORATE_TOKEN: token } };
  const set = async (...args: string[]) => {
    const { code, stderr } = await cli(["user", "set", "carl", ...args], as);
    const { users } = JSON.parse((await cli(["user", "ls", "-o", "json"], as)).stdout);
    const { roles, requestsPerSecondMax: rate } = users.find(({ name }) => name === "carl");
    return [code, roles, rate ?? undefined, stderr];
  };
  const roles = ["administrator"];
  expect(await set("--role", "administrator")).toEqual([0, roles, undefined, ""]);
  expect(await set("--requests-per-second", "9")).toEqual([0, roles, 9, ""]);
  expect(await set("--role", "administrator")).toEqual([0, roles, 9, ""]);
  expect(await set()).toEqual([2, roles, 9, expect.stringContaining("--without-roles")]);
  const note = "note: removed from the user carl: --role administrator\n";
  expect(await set("--without-roles")).toEqual([0, [], 9, note]);
  expect(await set("--requests-per-second", "0")).toEqual([0, [], undefined, ""]);
});

it("a non-administrator changes their own password by supplying the old one", async () => {
  const dir = mkdtempSync(join(tmpdir(), "password-"));
  try {
    const file = join(dir, "present");
    writeFileSync(file, `${secret}\n`);
    const { endpoints } = cluster;
    await using root = await cluster.connect({ session: false, token, requestTimeoutMs: 60_000 });
    await root.auth.setUser("bert", []);
    await root.auth.setPassword("bert", secret);
    const env = { QUORATE_TOKEN: (await root.auth.login("bert", secret)).token };
    const passwd = (...args: string[]) =>
      cli(["user", "passwd", ...args], {
        endpoints,
        env: { ...env, ...longTimeout },
        input: "another horse",
      });
    expect(await passwd("bert")).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("--current-password-file"),
    });
    expect(await passwd("anna", "--current-password-file", file)).toMatchObject({ code: 8 });
    expect(await passwd("bert", "--current-password-file", file)).toMatchObject({ code: 0 });
    expect((await root.auth.login("bert", "another horse")).token).not.toBe("");
  } finally {
    rmSync(dir, { recursive: true });
  }
});

/** Reported as skipped if tmux is not installed. */
describe.runIf(hasTmux)("on a terminal", () => {
  it("prompts for a password without echoing it", async () => {
    using screen = new Screen(100, { QUORATE_ENDPOINTS: cluster.endpoints.join(), QUORATE_TOKEN: token });
    screen.type("quorate user passwd anna; echo ended $?");
    await screen.shows(/New password for anna:/);
    screen.type(secret);
    await screen.shows(/Repeat the password:/);
    screen.type("another");
    await screen.shows(/the password was not changed[\s\S]*ended 2/);
    screen.type("clear; quorate login anna | cut -c 1-13; echo ended");
    await screen.shows(/Password for anna:/);
    screen.type(secret);
    const lines = await screen.shows(/^ended/m);
    expect(lines).toContain("quorate_login");
    expect(lines.join("\n")).not.toContain("horse");
    screen.type("clear; quorate login anna; echo ended $?");
    await screen.shows(/Password for anna:/);
    screen.key("C-c");
    await screen.shows(/no password was given[\s\S]*ended 2/);
  });
});
