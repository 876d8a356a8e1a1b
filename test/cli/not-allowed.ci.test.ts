import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { cli } from "./cli-run.ts";

let cluster: LocalCluster;
let endpoints: string[];
let token: string;
let root: Quorate;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  ({ endpoints } = cluster);
  await using anybody = await cluster.connect({ session: false });
  ({ token } = await anybody.auth.enable());
  root = await cluster.connect({ token });
});

afterEach(() => root.delete("/", { recursive: true }));

afterAll(async () => {
  await root?.close();
  await cluster?.[Symbol.asyncDispose]();
});

it("exits 8 when the caller is unauthenticated or lacks permission", async () => {
  await root.auth.setUser("ann", []);
  const { secret } = await root.auth.createToken("ann");
  const put = (env: NodeJS.ProcessEnv) => cli(["put", "/a", "1"], { endpoints, env });
  expect(await put({})).toMatchObject({ code: 8, stderr: expect.stringContaining("token") });
  expect(await put({ QUORATE_TOKEN: secret })).toMatchObject({
    code: 8,
    stderr: expect.stringMatching(/ann/),
  });
  expect(await put({ QUORATE_TOKEN: token })).toMatchObject({ code: 0 });
  const batch = { endpoints, env: { QUORATE_TOKEN: token }, input: "put /a 1\n" };
  expect(await cli(["shell", "--token", secret], batch)).toMatchObject({ code: 8 });
});

it("names the missing permission when a user may queue for a lock but not watch it", async () => {
  await root.auth.setRole("writers", {
    rules: [{ path: "/locks", recursive: true, rights: ["read", "write"] }],
  });
  await root.auth.setUser("ann", ["writers"]);
  const { secret } = await root.auth.createToken("ann");
  const env = { QUORATE_TOKEN: secret };
  const lost = await cli(["lock", "/locks/a", "--", "sleep", "60"], { endpoints, env });
  expect(lost).toMatchObject({
    code: 5,
    stderr: expect.stringMatching(/\(ann has no permission to watch \/locks\/a/),
  });
});

it("tells a user who may delete but not list how to replace `del /app/ --prefix`", async () => {
  await root.auth.setRole("cleaners", { rules: [{ path: "/app", recursive: true, rights: ["delete"] }] });
  await root.auth.setUser("ann", ["cleaners"]);
  await Promise.all([root.put("/app", ""), root.put("/app/a", "")]);
  const env = { QUORATE_TOKEN: (await root.auth.createToken("ann")).secret };
  const del = (option: string) => cli(["del", "/app/", option], { endpoints, env });
  expect(await del("--prefix")).toMatchObject({ code: 8, stderr: expect.stringContaining("--recursive") });
  expect((await del("--recursive")).stdout).toContain("deleted 2 keys");
});

it("runs `del /app/ --prefix` for a user whose rule covers exactly that prefix", async () => {
  const asRoot = { endpoints, env: { QUORATE_TOKEN: token } };
  await cli(["role", "set", "app", "--allow", "read,delete:prefix:/app/"], asRoot);
  await root.auth.setUser("ann", ["app"]);
  await Promise.all([root.put("/app", "kept"), root.put("/app/a", "")]);
  const env = { QUORATE_TOKEN: (await root.auth.createToken("ann")).secret };
  expect(await cli(["del", "/app/", "--prefix"], { endpoints, env })).toMatchObject({ code: 0 });
  expect(await root.get("/app/a")).toBeUndefined();
  expect((await root.get("/app"))?.text()).toBe("kept");
});

it("gets a configuration for a user who may only list and watch it", async () => {
  await cli(["config", "set", "/c", "a", "1"], { endpoints, env: { QUORATE_TOKEN: token } });
  await root.auth.setRole("readers", { rules: [{ path: "/c", recursive: true, rights: ["list", "watch"] }] });
  await root.auth.setUser("ann", ["readers"]);
  const env = { QUORATE_TOKEN: (await root.auth.createToken("ann")).secret };
  expect(await cli(["config", "get", "/c"], { endpoints, env })).toMatchObject({ code: 0, stderr: "" });
});

it("edits a document for a user who may write it but not publish its configuration", async () => {
  const asRoot = { endpoints, env: { QUORATE_TOKEN: token } };
  expect(await cli(["config", "set", "/c", "a", "1"], asRoot)).toMatchObject({ code: 0 });
  await root.auth.setRole("editors", { rules: [{ path: "/c", recursive: true, rights: ["read", "write"] }] });
  await root.auth.setUser("ann", ["editors"]);
  const env = { QUORATE_TOKEN: (await root.auth.createToken("ann")).secret, VISUAL: "sed -i s/1/2/" };
  expect(await cli(["edit", "/c/a"], { endpoints, env })).toMatchObject({ code: 0 });
  expect((await root.get("/c/a"))?.json()).toBe(2);
});

it("publishes a configuration for a user who may watch it but not read it", async () => {
  const rights = ["list", "watch", "write", "delete"];
  await root.auth.setRole("publishers", { rules: [{ path: "/c", recursive: true, rights }] });
  await root.auth.setUser("ann", ["publishers"]);
  const env = { QUORATE_TOKEN: (await root.auth.createToken("ann")).secret };
  const published = await cli(["config", "set", "/c", "db", "1"], { endpoints, env });
  expect(published).toMatchObject({ code: 0 });
});

it("imports for a user who may only write, and names the quotas of a move for one who may not list them", async () => {
  await root.auth.setRole("movers", {
    rules: [
      { path: "/drop", recursive: true, rights: ["write"] },
      { path: "/team", recursive: true, rights: ["read", "write", "delete"] },
    ],
  });
  await root.auth.setUser("ann", ["movers"]);
  const ann = { endpoints, env: { QUORATE_TOKEN: (await root.auth.createToken("ann")).secret } };
  const input = '{"key":"/drop/a","value":"1"}';
  expect(await cli(["import"], { ...ann, input })).toMatchObject({ code: 0, stderr: "" });
  await root.put("/team/old/logs/1", "x");
  await root.quota.set("/team/old/logs", { keysMax: 5 });
  expect(await cli(["mv", "/team/old", "/team/new"], ann)).toMatchObject({
    code: 0,
    stderr: "quorate: the quota of /team/old/logs stays there: use `quorate quota set` for /team/new/logs\n",
  });
});
