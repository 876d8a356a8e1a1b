import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { connect } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { cli } from "./cli-run.ts";

let cluster: LocalCluster;
let folder: string;
let token: string;
/** These lead to the cluster, but are not loopback addresses. */
let endpoints: string[];

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "quorate-plaintext-"));
  cluster = await LocalCluster.start({ nodes: 1 });
  await using anybody = await cluster.connect({ session: false });
  token = (await anybody.auth.enable()).token;
  endpoints = cluster.endpoints.map((endpoint) => endpoint.replace("127.0.0.1", "0.0.0.0"));
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

const refused = { code: 2, stdout: "", stderr: expect.stringContaining("--tls off") };
const isRoot = { code: 0, stdout: expect.stringContaining("root") };

it.each(["auth whoami", "get /a", "put /a 1", "status", "doctor", "top", "lock /a -- true"])(
  "%s does not send a token to another machine without TLS",
  async (line) => {
    expect(await cli(line.split(" "), { endpoints, env: { QUORATE_TOKEN: token } })).toMatchObject(refused);
  },
);

it("login does not send a password to another machine without TLS", async () => {
  expect(await cli(["login", "root"], { endpoints, input: "a password" })).toMatchObject(refused);
});

it("the flag, the variable and a context each turn TLS off", async () => {
  const env = { QUORATE_TOKEN: token, QUORATE_CONTEXTS: join(folder, "contexts.json") };
  expect(await cli(["auth", "whoami", "--tls", "off"], { endpoints, env })).toMatchObject(isRoot);
  const off = { ...env, QUORATE_TLS: "off" };
  expect(await cli(["auth", "whoami"], { endpoints, env: off })).toMatchObject(isRoot);
  await cli(["context", "set", "mesh", "--endpoints", endpoints.join(), "--tls", "off"], { env });
  expect(await cli(["auth", "whoami", "--context", "mesh"], { env })).toMatchObject(isRoot);
  const input = "auth whoami\n";
  expect(await cli(["shell", "--tls", "off"], { endpoints, env, input })).toMatchObject(isRoot);
});

it("--tls off does not override an option that needs TLS", async () => {
  const failed = { code: 2, stderr: expect.stringContaining("needs TLS") };
  const env = { QUORATE_TLS: "off" };
  expect(await cli(["status", "--tls-ca", "system"], { endpoints, env })).toMatchObject(failed);
  expect(await cli(["status", "--endpoints", `https://${endpoints[0]}`], { env })).toMatchObject(failed);
});

it("credentials passes the choice on to the application", async () => {
  const line = ["credentials", "shop", "/shop", "--dir", join(folder, "shop"), "--tls", "off"];
  const { stdout } = await cli(line, { endpoints, env: { QUORATE_TOKEN: token } });
  expect(stdout).toContain("  tls: false,\n");
});

it("import etcd sends etcd's password to another machine without TLS only if told to", async () => {
  const line = ["import", "etcd", "--from", endpoints.join()];
  const run = (env) =>
    cli(line, {
      endpoints: cluster.endpoints,
      env: { ETCDCTL_USER: "root:wrong", QUORATE_TOKEN: token, ...env },
    });
  expect(await run({})).toMatchObject({ code: 2, stderr: expect.stringContaining("not sent") });
  // The login has reached the node, whose etcd API is off.
  expect((await run({ ETCDCTL_INSECURE_TRANSPORT: "true" })).stderr).toContain("does not serve the etcd");
});

it("the lease thread of a client with TLS turned off keeps its session alive", async () => {
  const options = { token, tls: false, followLeader: false, sessionTtlMs: 4_000, busyForMs: 60_000 };
  await using client = await connect(endpoints, options);
  const lock = await client.lock("/busy");
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 6_000);
  await client.put("/after", "1", { fence: lock });
  expect(lock.signal.aborted).toBe(false);
});

it("a session on loopback is refused if it could not move to the other members", async () => {
  await using three = await LocalCluster.start({
    flags: (name) => ["--client-advertise", `${name}.invalid:7400`],
  });
  const [endpoint] = three.endpoints;
  const patient = { token: "quorate_unused", connectTimeoutMs: 60_000 };
  await eventually(async () => {
    const outcome = await connect(endpoint, patient).then((client) => client.close(), String);
    return /\.invalid:7400.*tls: false/.test(outcome);
  }, "the node to list the members");
  await using _single = await connect(endpoint, { ...patient, followLeader: false });
});
