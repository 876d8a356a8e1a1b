import { afterAll, beforeAll, expect, it } from "vitest";
import { TcpProxy } from "#testing/network";
import { CertificateFolder } from "../cluster/certificate-folder.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually, withGrowingTimeout } from "../eventually.ts";
import { type CliOptions, cli, cliProcess } from "./cli-run.ts";
import { droppingPort } from "./dropping-port.ts";

let certificates: CertificateFolder;
let others: CertificateFolder;
let secured: LocalCluster;
let plain: LocalCluster;

beforeAll(async () => {
  certificates = await CertificateFolder.make(["n1"], ["ann"]);
  others = await CertificateFolder.make([], ["ann"]);
  const tls = certificates.clientTls("ann");
  secured = await LocalCluster.start({ nodes: 1, flags: certificates.flagsOf, tls });
  plain = await LocalCluster.start({ nodes: 1 });
});

afterAll(async () => {
  await secured?.[Symbol.asyncDispose]();
  await plain?.[Symbol.asyncDispose]();
  certificates?.[Symbol.dispose]();
  others?.[Symbol.dispose]();
});

/** Checks that both JSON and text output give this reason for the only node. */
async function expectReason(cluster: CliOptions, options: readonly string[], reason: RegExp): Promise<void> {
  await withGrowingTimeout(async (ms) => {
    const args = ["status", "--output", "json", "--timeout", `${ms}ms`, ...options];
    const { code, stdout, stderr } = await cli(args, cluster);
    const [node] = JSON.parse(stdout).nodes;
    expect([code, node.role, node.problem]).toEqual([3, "unreachable", expect.stringMatching(reason)]);
    expect(stderr).toContain(`${node.endpoint} cannot be reached: ${node.problem}\n`);
  });
}

it("status explains why a server or client certificate is rejected", async () => {
  const own = ["--tls-ca", certificates.file("ca.crt")];
  const ann = (folder: CertificateFolder): string[] => [
    ...["--tls-cert", folder.file("client-ann.crt"), "--tls-key", folder.file("client-ann.key")],
  ];
  await expectReason(secured, own, /requires a client certificate, but none was presented$/);
  await expectReason(secured, [...own, ...ann(others)], /rejected the client certificate/);
  const strange = ["--tls-ca", others.file("ca.crt"), ...ann(certificates)];
  await expectReason(secured, strange, /^the server's certificate was rejected: self-signed/);
  await expectReason(secured, [], /^the server closed the connection .* requires TLS.*--tls-ca/);
  await expectReason(plain, own, /^the client uses TLS, but the server does not/);
  await withGrowingTimeout(async (ms) => {
    const endpoints = [`127.0.0.1:${plain.node(0).httpPort}`];
    const { code, stderr } = await cli(["get", "/a", "--timeout", `${ms}ms`], { endpoints });
    expect([code, stderr]).toEqual([3, expect.stringContaining("does not speak gRPC")]);
  });
  // The command gives a node one second, which a TLS handshake can exceed on a busy machine.
  await eventually(async () => {
    const { code, stderr } = await cli(["status", ...own, ...ann(certificates)], secured);
    return code === 0 && stderr === "";
  }, "a complete status");
});

it("status distinguishes a hung node, a stopped node, and one that requires authentication", async () => {
  using hung = await TcpProxy.open(plain.node(0).clientPort);
  hung.hold("inbound");
  await expectReason({ endpoints: [hung.address] }, [], /^no (?:connection|response) within/);
  await using anybody = await plain.connect({ session: false });
  await anybody.auth.enable();
  const unknown = await cli(["status"], plain);
  expect(unknown).toMatchObject({ code: 0, stdout: expect.stringContaining("leader") });
  expect(unknown.stderr).toMatch(/^quorate: only --endpoints are shown.*requires authentication/);
  await plain.kill(0);
  await expectReason(plain, [], /^connection refused/);
});

it("status exits without waiting for a pending connection to a host that drops packets", async () => {
  await using silent = await droppingPort();
  const endpoints = [`127.0.0.1:${silent.port}`];
  // The kernel would keep trying to connect for more than two minutes.
  const { code, stderr } = await cliProcess(["status", "--timeout", "1s"], { endpoints });
  expect([code, stderr]).toEqual([3, expect.stringMatching(/no (?:connection|response) within/)]);
});
