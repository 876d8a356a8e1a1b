import { chmodSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { InitCluster } from "../cluster/init-cluster.ts";
import type { ServerRun } from "../cluster/server-run.ts";
import { eventuallyPasses } from "../eventually.ts";
import { cli } from "./cli-run.ts";

let cluster: InitCluster;
let node: ServerRun;
beforeAll(async () => {
  cluster = await InitCluster.write();
  node = cluster.start();
  await cluster.ready();
});
afterAll(() => cluster[Symbol.asyncDispose]());

it("console finds the HTTPS port, with or without the context and a URL", async () => {
  const found = { code: 0, stdout: `https://${cluster.address("n1", "http")}/\n` };
  expect(await cluster.admin("console")).toMatchObject(found);
  expect(await cluster.admin("console", `http://${cluster.address("n1", "http")}`)).toMatchObject(found);
  expect(await cli(["console"], { endpoints: [cluster.address("n1", "client")] })).toMatchObject(found);
});

it("doctor checks an HTTPS port by its http URL, and does not call a node with an unknown CA exited", async () => {
  const url = `http://${cluster.address("n1", "http")}`;
  expect((await cluster.admin("doctor", url)).stdout).not.toMatch(/^error/m);
  expect((await cli(["doctor", url])).stdout).toMatch(/not from a CA.*--tls-ca/s);
});

it("every command uses the context for a member that it does not list, and says when it withholds it", async () => {
  const file = cluster.path("admin/other.json");
  const { contexts } = JSON.parse(readFileSync(cluster.env.QUORATE_CONTEXTS, "utf8"));
  // The same node, under another spelling of its address.
  const [host, port] = cluster.address("n1", "client").split(":");
  const admin = { ...contexts.admin, endpoints: `[::ffff:${host}]:${port}`, "tls-server-name": "n1" };
  writeFileSync(file, JSON.stringify({ current: "admin", contexts: { admin } }), { mode: 0o600 });
  const run = (n: number, ...args: string[]) =>
    cli([...args, "--endpoints", cluster.address(`n${n}`, "client")], {
      env: { ...cluster.env, QUORATE_CONTEXTS: file },
    });

  await eventuallyPasses(async () => {
    expect((await run(1, "status")).stdout).toMatch(/^n1 .* leader/m);
    expect(JSON.parse((await run(1, "doctor", "-o", "json")).stdout).serves).toBe(true);
    expect((await run(1, "top", "--once", "--interval", "10ms")).stdout).toContain("n1 leads");
    expect((await run(1, "member", "check", "n1")).stdout).toContain("0 of 1 voters");
  });
  const dir = join(cluster.dir, "shop");
  await eventuallyPasses(async () =>
    expect((await run(1, "credentials", "shop", "/shop", "--dir", dir)).code).toBe(0),
  );
  expect(existsSync(join(dir, "ca.crt"))).toBe(true);

  expect((await run(2, "status")).stderr).toContain("pass --context admin");
  expect((await run(2, "doctor", "-o", "json")).stdout).toContain("pass --context admin");
});

it("the log and doctor report secrets that every user can read, until they are private again", async () => {
  const [ofNode, ofAdmin] = [cluster.path("n1/peer-key.pem"), cluster.path("admin/ca.key")];
  const reports = async () =>
    JSON.parse((await cluster.admin("doctor", "-o", "json")).stdout).findings.filter(
      ({ check }) => check === "readable secrets",
    );
  for (const folder of [cluster.dir, cluster.path("n1"), cluster.path("admin")]) chmodSync(folder, 0o755);
  expect(await reports()).toEqual([]);

  for (const file of [ofNode, ofAdmin]) chmodSync(file, 0o644);
  await eventuallyPasses(async () =>
    expect(await reports()).toMatchObject([
      { severity: "note", node: "n1", problem: expect.stringContaining(ofNode) },
      { severity: "note", node: null, problem: expect.stringContaining(`${ofAdmin}, ${ofNode}`) },
    ]),
  );
  const renewal = [
    "cert",
    "node",
    "n1",
    "--dir",
    cluster.path("admin"),
    "--machine",
    cluster.path("n1"),
    "--force",
  ];
  expect((await cluster.admin(...renewal)).stderr).toContain(`chmod o= ${ofNode}`);

  for (const file of [ofNode, ofAdmin]) chmodSync(file, 0o640);
  await eventuallyPasses(async () => expect(await reports()).toEqual([]));
  expect(node.stderr.match(/"warn".*every user.*peer-key\.pem/g)).toHaveLength(1);
});

it("cert client finds the CA next to the context, unless it is given another folder", async () => {
  const cwd = process.cwd();
  onTestFinished(() => process.chdir(cwd));
  process.chdir(cluster.path("n1"));
  expect((await cluster.admin("cert", "client", "ann")).stdout).toContain(
    cluster.path("admin/client-ann.key"),
  );
  expect((await cluster.admin("cert", "client", "bob", "--dir", "certs")).code).toBe(2);
});

it("member add advises the node's folder", async () => {
  onTestFinished(async () => void (await cluster.admin("member", "remove", "n2")));
  const { stdout } = await cluster.admin("member", "add", "n2", cluster.address("n2", "peer"));
  expect(stdout.match(/^ +quorate server.*/m)?.[0].trim()).toBe("quorate server --config n2/quorate.yaml");
});

it("the commands for a stopped node's data also take its folder", async () => {
  const [folder, snapshot] = [cluster.path("n1"), join(cluster.dir, "snapshot")];
  const node = ["--name", "n1", "--peer-address", cluster.address("n1", "peer")];
  await cluster.admin("put", "/kept", "yes");
  await cluster.admin("snapshot", "save", snapshot);
  await cluster.stop();
  for (const args of [
    ["doctor", folder],
    ["inspect", folder],
    ["recover", "--from", folder, "--to", folder, "--in-place", "--yes", ...node],
    ["snapshot", "restore", snapshot, "--to", folder, "--in-place", ...node],
    ["auth", "regain", "--data-dir", folder],
  ]) {
    expect(await cluster.admin(...args), args[0]).toMatchObject({ code: 0 });
  }
  expect(existsSync(join(folder, "state.db"))).toBe(false);
  cluster.start();
  expect((await cluster.admin("get", "/kept")).stdout).toContain("yes");
});
