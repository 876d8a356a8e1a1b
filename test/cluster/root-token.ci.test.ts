import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, it } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { eventuallyPasses, withGrowingTimeout } from "../eventually.ts";
import { InitCluster } from "./init-cluster.ts";

const NOT_ALLOWED = 8;
const withoutRootToken = ["--root-token-file", ""];
/** Otherwise a node without data first listens for surviving members. */
const foundingAtOnce = ["--auto-replace", "off"];

/** A stopped cluster that has the user shop and the key /a, but has never had authentication. */
let open: InitCluster;

async function succeeds(running): Promise<string> {
  const { code, stdout, stderr } = await running;
  expect(code, stderr).toBe(0);
  return stdout;
}

async function expectClosed(cluster: InitCluster): Promise<void> {
  expect((await cluster.anonymous("get", "/a")).code).toBe(NOT_ALLOWED);
  expect(await succeeds(cluster.admin("get", "/a"))).toContain("kept");
}

async function authFindings(cluster: InitCluster) {
  const { findings } = JSON.parse((await cluster.admin("doctor", "--output", "json")).stdout);
  return findings.filter(({ check }) => check.startsWith("authentication"));
}

async function leftOpen(): Promise<InitCluster> {
  const cluster = await InitCluster.write();
  cluster.start("n1", [...withoutRootToken, ...foundingAtOnce]);
  await succeeds(cluster.admin("put", "/a", "kept"));
  await succeeds(cluster.admin("snapshot", "save", cluster.path("no-users.snapshot")));
  await succeeds(cluster.admin("user", "set", "shop"));
  await cluster.stop();
  return cluster;
}

beforeAll(async () => {
  open = await leftOpen();
});
afterAll(() => open?.[Symbol.asyncDispose]());

it("commands that wait for the first start find authentication on", async () => {
  await using cluster = await InitCluster.write();
  const issued = cluster.admin("credentials", "shop", "/orders", "--dir", cluster.path("shop"));
  const anonymous = cluster.anonymous("put", "/a", "1");
  cluster.start();
  expect(await issued).toMatchObject({ code: 0, stderr: expect.not.stringContaining("full access") });
  expect((await anonymous).code).toBe(NOT_ALLOWED);
});

it.each([
  ["recover", () => ["recover", "--from", open.path("n1/data"), "--yes"]],
  ["snapshot restore", () => ["snapshot", "restore", open.path("no-users.snapshot")]],
])("a node turns authentication on in the data of an open cluster, after %s", async (_, command) => {
  await using cluster = await InitCluster.write();
  const target = ["--to", cluster.path("n1/data"), "--name", "n1"];
  const made = cli([...command(), ...target, "--peer-address", cluster.address("n1", "peer")]);
  expect(await succeeds(made)).toContain("--root-token-file turns it on");

  const token = readFileSync(cluster.path("n1/root-token"));
  rmSync(cluster.path("n1/root-token"));
  await cluster.start().says(/cannot turn authentication on/);
  await withGrowingTimeout(async (timeoutMs) =>
    expect((await cluster.admin("doctor", "--timeout", `${timeoutMs}ms`)).stdout).toMatch(
      /cannot\s+be\s+read/,
    ),
  );
  const ca = readFileSync(cluster.path("admin/ca.crt"));
  const [metrics] = await once(get(`https://${cluster.address("n1", "http")}/metrics`, { ca }), "response");
  expect(await text(metrics)).toMatch(/^quorate_ready 0$/m);
  expect((await cluster.anonymous("get", "/a", "--timeout", "1s")).stdout).toBe("");
  writeFileSync(cluster.path("n1/root-token"), token);
  await expectClosed(cluster);
});

it("a cluster that was left open keeps serving, reports that, and is closed by the advised command", async () => {
  await using cluster = await leftOpen();
  await cluster.start().says(/authentication is off despite --root-token-file.*quorate auth enable/);
  expect(await succeeds(cluster.anonymous("get", "/a"))).toContain("kept");
  expect(await authFindings(cluster)).toMatchObject([
    { severity: "risky", advice: expect.stringContaining("quorate auth enable") },
  ]);
  await succeeds(cluster.admin("auth", "enable"));
  await expectClosed(cluster);
  expect(await authFindings(cluster)).toEqual([]);

  await succeeds(cluster.admin("auth", "disable"));
  await cluster.stop();
  cluster.start();
  await succeeds(cluster.anonymous("put", "/b", "1"));
  await eventuallyPasses(async () =>
    expect(await authFindings(cluster)).toMatchObject([{ severity: "note" }]),
  );
});

it("the administrator of a new cluster keeps access after a restore, and can tell the tokens apart", async () => {
  await using old = await InitCluster.write();
  await using cluster = await InitCluster.write();
  old.start("n1", foundingAtOnce);
  cluster.start("n1", foundingAtOnce);
  await succeeds(old.admin("put", "/a", "kept"));
  const spare = await old.admin("token", "create", "root");
  await succeeds(old.admin("backup", "create", old.path("backup")));
  expect(await cluster.admin("backup", "restore", old.path("backup"))).toMatchObject({ code: 0, stderr: "" });

  rmSync(cluster.path("n1/root-token"));
  await cluster.stop();
  cluster.start();
  await expectClosed(cluster);

  const idOf = async (running) => /token ID +(\w+)/.exec(await succeeds(running))[1];
  const whoAmI = ["auth", "whoami"];
  const ids = [
    await idOf(old.admin(...whoAmI)),
    await idOf(cluster.admin(...whoAmI)),
    await idOf(cluster.anonymous(...whoAmI, "--token", spare.stdout.trim())),
  ];
  expect(spare.stderr).toContain(`quorate token rm ${ids[2]}`);
  const [heading, ...rows] = (await succeeds(cluster.admin("token", "ls"))).trim().split("\n");
  expect(heading).toMatch(/^ID +USER +EXPIRES +NOTE +CREATED$/);
  const fields = rows.map((row) => row.split(/ +/));
  expect(fields.map(([id]) => id).sort()).toEqual(ids.toSorted());
  const created = fields.map((row) => Date.parse(row.at(-1)));
  expect(created).toEqual(created.toSorted());
});
