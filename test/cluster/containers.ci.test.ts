import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { create } from "@bufbuild/protobuf";
import { expect, it } from "vitest";
import { AuthService, EnableRequestSchema, grpcServiceDefinition } from "#proto";
import { RawClient } from "../bad-input/raw-client.ts";
import { cli } from "../cli/cli-run.ts";
import { eventually, eventuallyPasses } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";
import { waitForReadiness } from "./readiness.ts";
import { runServer, ServerRun, withFlags } from "./server-run.ts";

const run = (cluster: LocalCluster, ...args: string[]) =>
  cli([...args, "--endpoints", cluster.endpoints.join()]);
const logs = (cluster: LocalCluster, index: number, text: string) =>
  eventually(() => cluster.log(index).includes(text), text);

it("keeps serving when a node of an identically configured cluster takes a member's address, and doctor reports it", async () => {
  await using twin = await LocalCluster.start({ nodes: 2, defaultTimeouts: true });
  await Promise.all([twin.shutDown(0), twin.shutDown(1)]);
  await using cluster = await LocalCluster.start({ nodes: 2, defaultTimeouts: true });
  await cluster.shutDown(1);
  {
    await using _ = new ServerRun(withFlags(twin.flags(1), { "peer-listen": cluster.peerAddress(1) }));
    await logs(cluster, 0, "another installation");
    const { stdout } = await run(cluster, "doctor", "--output", "json");
    expect(stdout).toMatch(/cannot connect to n2 at .*another installation/);
  }
  cluster.launch(1);
  await waitForReadiness(cluster, 0);
});

it("survives calls from the added member of an installation with another scope", async () => {
  await using twin = await LocalCluster.start({
    nodes: 1,
    flags: ["--cluster-scope", "twin"],
    defaultTimeouts: true,
  });
  const added = await twin.newNode();
  await run(twin, "member", "add", "n2", twin.peerAddress(added));
  twin.launch(added);
  await waitForReadiness(twin, added);
  await twin.shutDown(0);
  twin.launch(0, ["--cluster-scope", "own", "--data-dir", join(twin.dir, "own")]);
  await waitForReadiness(twin, 0);
  // Each restart of the added node causes another rejected peer call. Restart it twice, so that the receiving
  // node has time to react to the first call.
  const rejections = () => twin.log(added).split("belongs to another installation").length;
  for (let starts = 0; starts < 2; starts++) {
    await twin.kill(added);
    const before = rejections();
    twin.launch(added);
    await eventually(() => rejections() > before, "the call to be rejected");
  }
  await waitForReadiness(twin, 0);
});

it("replaces a stopped member on request, and its node rejoins as the new member", async () => {
  await using cluster = await LocalCluster.start({ flags: ["--auto-replace", "on"], defaultTimeouts: true });
  expect(await run(cluster, "member", "replace", "n3")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("is running"),
  });
  const before = await cluster.answer(2);
  await cluster.shutDown(2);
  await eventually(async () => (await run(cluster, "member", "replace", "n3")).code === 0, "the replacement");
  cluster.launch(2);
  expect(await cluster.waitForEnd(2)).toBe(0);
  cluster.launch(2);
  await cluster.waitForAgreement();
  expect((await cluster.answer(2)).memberId).not.toBe(before.memberId);
});

it("a removed member keeps its data, and does not rejoin automatically", async () => {
  await using cluster = await LocalCluster.start({
    nodes: 2,
    flags: ["--auto-replace", "on"],
    defaultTimeouts: true,
  });
  await Promise.all([cluster.waitForEnd(1), run(cluster, "member", "remove", "n2", "--yes")]);
  cluster.launch(1);
  await logs(cluster, 1, "is not a member that can join");
  expect(readFileSync(join(cluster.node(1).dataDir, "identity.json"), "utf8")).toContain('"removed"');
});

it("creates the first administrator from a file, once", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await cluster.shutDown(0);
  const [file, token] = [join(cluster.dir, "token"), "0123456789abcdef".repeat(4)];
  const flags = ["--root-token-file", file];
  writeFileSync(file, "short");
  expect(await runServer([...cluster.flags(0), ...flags])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("openssl rand"),
  });
  writeFileSync(file, `\ufeff${token}\r\n`);
  cluster.launch(0, flags);
  await waitForReadiness(cluster, 0);
  expect((await run(cluster, "put", "/a", "1")).stderr).toContain("requires authentication");
  expect((await run(cluster, "auth", "disable", "--token", token)).code).toBe(0);
  await cluster.shutDown(0);
  cluster.launch(0, flags);
  await logs(cluster, 0, "an administrator has turned it off");
});

it("nobody else can become the first administrator while a cluster with a root token forms", async () => {
  await using cluster = await LocalCluster.start({ nodes: 2 });
  await Promise.all([cluster.kill(0), cluster.kill(1)]);
  const file = join(cluster.dir, "token");
  writeFileSync(file, "0123456789abcdef".repeat(4));
  cluster.launch(0, ["--root-token-file", file]);
  // The SDK would wait for a quorum before it sent the call.
  const { enable } = grpcServiceDefinition(AuthService);
  await eventuallyPasses(async () => {
    using anybody = new RawClient(cluster.endpoints[0]);
    const enabled = anybody.unary(enable, create(EnableRequestSchema, { user: "other" }));
    await expect(enabled).rejects.toThrow("turning authentication on");
  });
});

it("joins a cluster that has TLS without client certificates", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
  const added = await cluster.newNode();
  await run(cluster, "member", "add", "n2", cluster.peerAddress(added));
  await cluster.shutDown(0);
  for (const args of [["init"], ["node", "all"]]) await cli(["cert", ...args, "--dir", cluster.dir]);
  const tls = [
    "--client-tls-cert",
    join(cluster.dir, "all.crt"),
    "--client-tls-key",
    join(cluster.dir, "all.key"),
  ];
  cluster.launch(0, tls);
  cluster.launch(added, [...tls, "--join-tls-ca", join(cluster.dir, "ca.crt")]);
  await waitForReadiness(cluster, added);
});
