import { get, type RequestOptions } from "node:https";
import { text } from "node:stream/consumers";
import { connect as openTls, type SecureVersion } from "node:tls";
import { afterAll, beforeAll, expect, it } from "vitest";
import { cliProcess } from "../cli/cli-run.ts";
import { eventually } from "../eventually.ts";
import { CertificateFolder } from "./certificate-folder.ts";
import { LocalCluster } from "./local-cluster.ts";

let certificates: CertificateFolder;
let cluster: LocalCluster;

beforeAll(async () => {
  certificates = await CertificateFolder.make([], ["prometheus"]);
  // Issue a certificate that expires soon, to trigger the warning.
  await certificates.issueNode("n1", "--days", "20");
  const http = ["cert n1.crt", "key n1.key", "ca ca.crt", "crl ca.crl"].flatMap((each) => {
    const [option = "", file = ""] = each.split(" ");
    return [`--http-tls-${option}`, certificates.file(file)];
  });
  cluster = await LocalCluster.start({
    nodes: 1,
    flags: [...certificates.flagsOf("n1"), ...http, "--tls-min-version", "1.3"],
    tls: certificates.clientTls("prometheus"),
  });
});

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  certificates?.[Symbol.dispose]();
});

async function ask(path: string, tls: RequestOptions): Promise<{ status: number | undefined; body: string }> {
  const { httpPort } = cluster.node(0);
  return await new Promise((resolve, reject) => {
    const options = { host: "127.0.0.1", port: httpPort, path, agent: false, ...tls };
    get(options, (response) => {
      text(response).then((body) => resolve({ status: response.statusCode, body }), reject);
    }).on("error", reject);
  });
}

it("liveness and readiness are public, but metrics and reasons require a client certificate", async () => {
  const anybody = { ca: certificates.read("ca.crt") };
  expect(await ask("/livez", anybody)).toMatchObject({ status: 200 });
  expect(await ask("/readyz", anybody)).toEqual({ status: 200, body: '{"status":"ok"}\n' });
  expect(await ask("/metrics", anybody)).toMatchObject({ status: 403 });
  expect(await ask("/console/api/me", { ...anybody, method: "POST" })).toEqual({
    status: 403,
    body: expect.stringContaining("a client certificate that is valid and not revoked"),
  });
  expect((await ask("/readyz", certificates.clientTls("prometheus"))).body).toContain("reason");
  const { status, body } = await ask("/metrics", certificates.clientTls("prometheus"));
  expect(status).toBe(200);
  for (const port of ["client", "peer", "http"]) {
    const seconds = new RegExp(`quorate_certificate_expiry_seconds{port="${port}"} (\\S+)`).exec(body)?.[1];
    expect(Number(seconds) / 86_400).toBeCloseTo(20, 1);
  }
  await expect(fetch(`http://127.0.0.1:${cluster.node(0).httpPort}/livez`)).rejects.toThrow();
});

it("doctor verifies a server name that is an IP address, without a warning from Node.js", async () => {
  const doctor = (name: string) =>
    cliProcess([
      ...["doctor", `https://127.0.0.1:${cluster.node(0).httpPort}`],
      ...["--tls-ca", certificates.file("ca.crt"), "--tls-server-name", name],
    ]);
  const [matching, other] = await Promise.all([doctor("127.0.0.1"), doctor("127.0.0.9")]);
  expect(matching.stderr + other.stderr).not.toContain("Warning");
  expect(matching.stdout).not.toContain("does not respond");
  expect(other.stdout).toMatch(/127\.0\.0\.9 is not in the cert's list/);
});

it("warns in the log of certificates that expire soon", async () => {
  await eventually(() => /n1-peer\.crt.*"days":19.*expires soon/.test(cluster.log(0)), "a warning");
});

it("enforces the minimum TLS version on every port", async () => {
  const { clientPort, peerPort, httpPort } = cluster.node(0);
  const peer = {
    ca: certificates.read("peer-ca.crt"),
    cert: certificates.read("n1-peer.crt"),
    key: certificates.read("n1-peer.key"),
  };
  for (const [port, tls] of [
    [clientPort, certificates.clientTls("prometheus")],
    [peerPort, peer],
    [httpPort, certificates.clientTls("prometheus")],
  ] as const) {
    const version = (maxVersion: SecureVersion): Promise<string | null> =>
      new Promise((resolve, reject) => {
        const ALPNProtocols = port === httpPort ? [] : ["h2"];
        const socket = openTls({ host: "127.0.0.1", port, ...tls, maxVersion, ALPNProtocols }, () => {
          resolve(socket.getProtocol());
          socket.destroy();
        }).on("error", reject);
      });
    expect(await version("TLSv1.3")).toBe("TLSv1.3");
    await expect(version("TLSv1.2"), String(port)).rejects.toThrow(/protocol version/);
  }
});

it("denies metrics to a revoked certificate", async () => {
  await certificates.run("revoke", "prometheus");
  await eventually(
    async () => (await ask("/metrics", certificates.clientTls("prometheus"))).status === 403,
    "the list to be read",
  );
  expect(await ask("/livez", certificates.clientTls("prometheus"))).toMatchObject({ status: 200 });
});
