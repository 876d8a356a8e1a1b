import { X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { connect as openTcp } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect as openTls } from "node:tls";
import { afterAll, beforeAll, expect, it } from "vitest";
import { connect, type TlsOptions } from "#sdk";
import { cli } from "../cli/cli-run.ts";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

let dir: string;
let cluster: LocalCluster;

beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), "quorate-tls-"));
  await certificate("init");
  const flags = await certificate("node", "n1");
  await certificate("client", "ann");
  cluster = await LocalCluster.start({
    flags: flags.split(/[\s\\]+/).filter(Boolean),
    tls: ann(),
  });
});

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

async function certificate(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await cli(["cert", ...args, "--dir", dir]);
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  return stdout;
}

const pem = (name: string): Buffer => readFileSync(join(dir, name));

function ann(): Required<Pick<TlsOptions, "ca" | "cert" | "key">> {
  return { ca: pem("ca.crt"), cert: pem("client-ann.crt"), key: pem("client-ann.key") };
}

// These tests mostly wait, the longest for the handshake timeout.
it.concurrent("serves all client features over TLS to a client with a valid certificate", async () => {
  await using quorate = await cluster.connect();
  await using lock = await quorate.lock("/lock");
  const changes = quorate.watch("/a", { initial: true });
  await quorate.put("/a", "1", { fence: lock });
  expect((await changes.next()).value).toMatchObject({ path: "/a" });
  await using lease = await quorate.lease(15_000);
  let lastMs = Number.POSITIVE_INFINITY;
  await eventually(async () => {
    const beforeMs = lastMs;
    lastMs = (await quorate.leaseStatus(lease.id)).remainingMs;
    return lastMs > beforeMs + 1_000;
  }, "a renewal");
});

it.concurrent("rejects a client with no certificate, an untrusted certificate, or no TLS", async () => {
  const { ca } = ann();
  const other = mkdtempSync(join(dir, "other-"));
  await cli(["cert", "init", "--dir", other]);
  await cli(["cert", "client", "ann", "--dir", other]);
  const stranger = {
    ca,
    cert: readFileSync(join(other, "client-ann.crt")),
    key: readFileSync(join(other, "client-ann.key")),
  };
  for (const tls of [{ ca }, stranger, false]) {
    const refused = connect([...cluster.endpoints], { tls, connectTimeoutMs: 1_000 });
    await expect(refused).rejects.toMatchObject({ code: "UNAVAILABLE" });
  }
  // A client also rejects a server whose certificate its CAs did not sign.
  const trusting = { ...ann(), ca: readFileSync(join(other, "ca.crt")) };
  const wrong = connect([...cluster.endpoints], { tls: trusting, connectTimeoutMs: 1_000 });
  await expect(wrong).rejects.toMatchObject({ code: "UNAVAILABLE" });
});

it.concurrent("a client certificate is not accepted as a peer certificate", async () => {
  const port = `127.0.0.1:${cluster.node(0).peerPort}`;
  const refused = connect(port, { tls: ann(), connectTimeoutMs: 1_000 });
  await expect(refused).rejects.toMatchObject({ code: "UNAVAILABLE" });
});

it.concurrent("closes silent and non-TLS connections, while still serving other clients", async () => {
  const { clientPort, peerPort } = cluster.node(0);
  const said = ["", "\x16\x03\x01\x02", "GET / HTTP/1.1\r\n\r\n", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"];
  const closed = [clientPort, peerPort].flatMap((port) =>
    said.map(async (bytes) => {
      const socket = openTcp(port, "127.0.0.1");
      socket.on("error", () => undefined).resume();
      socket.write(bytes);
      await new Promise((resolve) => socket.once("close", resolve));
    }),
  );
  await using quorate = await cluster.connect();
  await quorate.put("/meanwhile", "1");
  await Promise.all(closed);
  await quorate.put("/meanwhile", "2");
});

it.concurrent("the command line connects over TLS with options or a context", async () => {
  const { endpoints } = cluster;
  const tls = ["--tls-ca", join(dir, "ca.crt"), "--tls-cert", join(dir, "client-ann.crt")];
  const all = [...tls, "--tls-key", join(dir, "client-ann.key")];
  expect(await cli(["put", "/cli", "1", ...all], { endpoints })).toMatchObject({ code: 0, stderr: "" });
  const env = { QUORATE_CONTEXTS: join(dir, "contexts.json") };
  await cli(["context", "set", "secure", "--endpoints", endpoints.join(), ...all], { env });
  await cli(["context", "use", "secure"], { env });
  expect(await cli(["get", "/cli"], { env })).toMatchObject({ code: 0, stdout: "1" });
  expect((await cli(["status"], { env })).stdout).toMatch(/leader/);
  expect((await cli(["get", "/cli", "--timeout", "1s"], { endpoints })).code).toBe(3);
});

it("reloads replaced certificates without dropping existing connections", async () => {
  await using quorate = await cluster.connect();
  const before = pem("n1.crt");
  await certificate("node", "n1", "--force");
  expect(pem("n1.crt").equals(before)).toBe(false);
  let failures = 0;
  const presented = async (): Promise<boolean> => {
    await quorate.put("/a", "2").catch(() => {
      failures += 1;
    });
    return (await fingerprint()) === new X509Certificate(pem("n1.crt")).fingerprint256;
  };
  await eventually(presented, "the new certificate to be shown");
  expect(failures).toBe(0);
  await cluster.killLeader();
  await quorate.put("/a", "3");
});

/** The fingerprint of the certificate that the first node presents to clients. */
async function fingerprint(): Promise<string> {
  const [host = "", port] = cluster.endpoints[0]?.split(":") ?? [];
  const socket = openTls({
    host,
    port: Number(port),
    ALPNProtocols: ["h2"],
    ca: pem("ca.crt"),
    cert: pem("client-ann.crt"),
    key: pem("client-ann.key"),
  });
  await new Promise((resolve, reject) => {
    socket.once("secureConnect", resolve);
    socket.once("error", reject);
  });
  const { fingerprint256 } = socket.getPeerCertificate();
  socket.destroy();
  return fingerprint256;
}
