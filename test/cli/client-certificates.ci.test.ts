import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { afterAll, beforeAll, expect, it } from "vitest";
import { authorityExpiry, certificatesOf, expiryOf } from "#common/certificate-expiry";
import type { ConnectOptions, TlsOptions } from "#sdk";
import { CertificateFolder } from "../cluster/certificate-folder.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually, sleep, withGrowingTimeout } from "../eventually.ts";
import { expectWarnings } from "../warnings.ts";
import { CliProcess, certificateIssuer, cli } from "./cli-run.ts";

const { issue, makeAuthority } = await certificateIssuer();
type Issued = Awaited<ReturnType<typeof issue>>;

const TTL_MS = 6_000;
const folder = new CertificateFolder();
/** Expires long before the certificates that it signs. */
let authority: Issued;
let valid: TlsOptions;
let cluster: LocalCluster;

const certify = (by: Issued, days = 90): Promise<Issued> =>
  issue(by, { name: "any", hosts: ["127.0.0.1"], uses: ["serverAuth", "clientAuth"], days });

function save(name: string, text: string): string {
  writeFileSync(folder.file(name), text);
  return folder.file(name);
}

/** Writes the files of a command, and returns its flags. */
function flagsOf({ cert, key }: Issued): string[] {
  return [
    "--tls-ca",
    save("trusted.crt", authority.cert),
    "--tls-cert",
    save("app.crt", cert),
    "--tls-key",
    save("app.key", key),
  ];
}

/** Restarts the node, which closes all connections. It then also accepts certificates of `others`. */
async function restart(...others: Issued[]): Promise<void> {
  await cluster.shutDown(0);
  save("ca.crt", [authority, ...others].map(({ cert }) => cert).join(""));
  cluster.launch(0);
  await cluster.waitForLeader();
}

beforeAll(async () => {
  authority = await makeAuthority("ca", 5);
  const { cert, key } = await certify(authority);
  valid = { ca: authority.cert, cert, key };
  const flags = [
    "--client-tls-ca",
    save("ca.crt", authority.cert),
    "--client-tls-cert",
    save("node.crt", cert),
    "--client-tls-key",
    save("node.key", key),
  ];
  cluster = await LocalCluster.start({ nodes: 1, flags, tls: valid });
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

it("a client, its keepalive thread and a running command reconnect with a renewed certificate", async () => {
  const retired = await makeAuthority("retired", 90);
  await restart(retired);
  let own = await certify(retired);
  const tls = async (): Promise<TlsOptions> => ({ ca: authority.cert, ...own });
  await using client = await cluster.connect({ tls, sessionTtlMs: TTL_MS, busyForMs: 60_000 });
  await client.put("/watched", "before");
  await using watch = new CliProcess(["watch", "/watched", "--from-revision", "1", ...flagsOf(own)], {
    endpoints: cluster.endpoints,
  });
  await watch.prints(/before/);
  own = await certify(authority);
  flagsOf(own);
  await restart();
  await client.put("/watched", "after");
  await watch.prints(/after/);
  // The thread gets the settings three times in a TTL.
  await sleep(TTL_MS / 2);
  const lock = await client.lock("/lock");
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1.25 * TTL_MS);
  await client.put("/fenced", "", { fence: lock });
  expect(lock.signal.aborted).toBe(false);
});

it("a client reconnects with its last usable settings while the function fails, hangs or mismatches", async () => {
  const faults = [
    () => folder.clientTls("missing"),
    () => new Promise<TlsOptions>(() => undefined),
    () => ({ ...valid, key: authority.key }),
  ];
  let isBroken = false;
  const clients = await Promise.all(
    faults.map((fault) => cluster.connect({ tls: () => (isBroken ? fault() : valid) })),
  );
  isBroken = true;
  await restart();
  for (await using client of clients) await expect(client.put("/again", "")).resolves.toBeDefined();
});

it("a client connects although its function takes longer than a dial", async () => {
  await using client = await cluster.connect({ tls: () => sleep(2_500).then(() => valid) });
  expect(client.state).toBe("connected");
});

it("a client names what is wrong with its settings", async () => {
  const expired = { ...valid, ...(await certify(authority, -0.01)) };
  const failures: [ConnectOptions["tls"], RegExp][] = [
    [expired, /the client certificate has expired \(20/],
    [() => folder.clientTls("missing"), /options\.tls: ENOENT/],
    [() => ({ ca: "ca.crt" }), /options\.tls: expected PEM text/],
    [() => ({ cert: valid.cert }), /connect: options\.tls: cert and key must be given together/],
    [() => new Promise(() => undefined), /options\.tls: the function has not returned/],
    [() => ({ ...valid, serverName: "other" }), /the server's certificate was rejected/],
  ];
  await Promise.all(
    failures.map(([tls, reason]) =>
      withGrowingTimeout((connectTimeoutMs) =>
        expect(cluster.connect({ tls, connectTimeoutMs })).rejects.toThrow(reason),
      ),
    ),
  );
  await withGrowingTimeout(async (ms) => {
    const { stderr } = await cli(["get", "/a", "--timeout", `${ms}ms`, ...flagsOf(expired)], {
      endpoints: cluster.endpoints,
    });
    expect(stderr).toContain("the client certificate has expired");
  });
  expect(cluster.log(0).match(/rejected a caller whose certificate or CA has expired/g)).toHaveLength(1);
});

it("a command reconnects although its key came from a pipe, and its certificate was deleted", async () => {
  const own = await certify(authority);
  const pipe = folder.file("pipe");
  execFileSync("mkfifo", [pipe]);
  await using client = await cluster.connect();
  await client.put("/piped", "before");
  await using watch = new CliProcess(
    ["watch", "/piped", "--from-revision", "1", ...flagsOf(own).slice(0, -1), pipe],
    { endpoints: cluster.endpoints },
  );
  await writeFile(pipe, own.key);
  await watch.prints(/before/);
  rmSync(folder.file("app.crt"));
  await restart();
  await client.put("/piped", "after");
  await watch.prints(/after/);
});

it("the metric, the log and doctor report a CA that expires before the certificate", async () => {
  const metrics = await (await fetch(`http://127.0.0.1:${cluster.node(0).httpPort}/metrics`)).text();
  expect(Number(/expiry_seconds\{port="client"\} (\S+)/.exec(metrics)?.[1]) / 86_400).toBeCloseTo(5, 1);
  await eventually(() => /ca\.crt.*expires soon/.test(cluster.log(0)), "the warning");
  const { stdout } = await cli(["doctor", ...flagsOf(await certify(authority))], {
    endpoints: cluster.endpoints,
  });
  expect(stdout).toContain("its CA or certificate for the client port expires in");
  expect(stdout).toContain("the CA in --tls-ca expires in");
});

it("of several CAs with one name, the signer counts, or else the last to expire", async () => {
  const [earlier, later] = [await makeAuthority("ca", 1), await makeAuthority("ca", 50)];
  const parse = (...all: Issued[]) => all.flatMap(({ cert }) => certificatesOf(cert));
  const chain = parse(await certify(authority));
  expect([
    authorityExpiry(parse(earlier, authority, later), chain),
    authorityExpiry(parse(earlier, later), chain),
  ]).toEqual(parse(authority, later).map(expiryOf));
});

it("a registration follows a new history with the last usable certificate", async () => {
  expectWarnings("QUORATE_HISTORY_MOVED");
  let tls = valid;
  await using app = await cluster.connect({ tls: () => tls, onStateChange: () => undefined });
  const registration = await app.register("/service", "a:1");
  tls = { ...valid, key: "half written" };
  await cluster.kill(0);
  const { dataDir, name, peerPort } = cluster.node(0);
  const place = ["--to", dataDir, "--in-place", "--name", name, "--peer-address", `127.0.0.1:${peerPort}`];
  expect(await cli(["recover", "--from", dataDir, "--yes", ...place])).toMatchObject({ code: 0 });
  cluster.launch(0);
  await using operator = await cluster.connect();
  await registration.update({ load: 1 });
  expect(await operator.get(registration.path)).toBeDefined();
});
