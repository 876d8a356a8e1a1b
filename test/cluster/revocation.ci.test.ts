import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { connect, type Quorate } from "#sdk";
import { cli } from "../cli/cli-run.ts";
import { eventually } from "../eventually.ts";
import { CertificateFolder } from "./certificate-folder.ts";
import { LocalCluster } from "./local-cluster.ts";

/** Milliseconds within which a connection is closed after its certificate is revoked. */
const ENDED_WITHIN_MS = 1_000;

let certificates: CertificateFolder;
let cluster: LocalCluster;

beforeAll(async () => {
  certificates = await CertificateFolder.make(["n1", "n2", "n3"], ["ann", "bob"]);
  cluster = await LocalCluster.start({ flags: certificates.flagsOf, tls: certificates.clientTls("bob") });
});

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  certificates?.[Symbol.dispose]();
});

/** Waits until a request fails repeatedly, since a single failure may be just a slow response. */
async function stopsFor(isServed: () => Promise<boolean>, what: string): Promise<void> {
  let refused = 0;
  await eventually(async () => {
    refused = (await isServed()) ? 0 : refused + 1;
    return refused === 5;
  }, what);
}

/** Puts until stopped. Returns the number of failures. */
async function busy(quorate: Quorate, goesOn: () => boolean): Promise<number> {
  let failures = 0;
  // A closed client rejects without I/O, so after a failed assertion the loop would block the process.
  while (goesOn() && quorate.state !== "closed") await quorate.put("/busy", "1").catch(() => (failures += 1));
  return failures;
}

it("disconnects and rejects a client whose certificate is revoked, without affecting other clients", async () => {
  await using bob = await cluster.connect();
  const ann = await connect([...cluster.endpoints], { tls: certificates.clientTls("ann") });
  await ann.put("/ann", "1");
  let goesOn = true;
  const failures = busy(bob, () => goesOn);
  await certificates.run("revoke", "ann");
  const served = async (): Promise<boolean> =>
    ann.get("/ann", { consistency: "serializable", timeoutMs: 200 }).then(
      () => true,
      () => false,
    );
  await stopsFor(served, "ann to be cut off");
  const again = connect([...cluster.endpoints], {
    tls: certificates.clientTls("ann"),
    connectTimeoutMs: 1_000,
  });
  await expect(again).rejects.toMatchObject({ code: "UNAVAILABLE" });
  goesOn = false;
  expect(await failures).toBe(0);
  const logs = (): string => [0, 1, 2].map((node) => cluster.log(node)).join();
  await eventually(() => /CN=ann".*certificate is revoked/.test(logs()), "the logs to tell of ann");
  await ann.close();
});

it("disconnects a node whose certificate is revoked, and readmits it with a new one", async () => {
  await using bob = await cluster.connect();
  const ready = async (): Promise<boolean> =>
    (await fetch(`http://127.0.0.1:${cluster.node(2).httpPort}/readyz`)).ok;
  // Poll, because a late response from the leader makes the node briefly unready.
  await eventually(ready, "n3 to be ready");
  await certificates.run("revoke", certificates.file("n3-peer.crt"));
  await stopsFor(ready, "n3 to be cut off");
  await bob.put("/without-n3", "1");
  const tls = { ca: "ca.crt", cert: "client-bob.crt", key: "client-bob.key" };
  const flags = Object.entries(tls).flatMap(([flag, file]) => [`--tls-${flag}`, certificates.file(file)]);
  await eventually(async () => {
    const { code, stdout } = await cli(["doctor", ...flags], { endpoints: cluster.endpoints });
    return code === 1 && /^error {4}n3: it is running, but receives nothing from the leader/m.test(stdout);
  }, "the doctor to name n3");
  // The leader must not keep using a connection from before the revocation either.
  const n3 = { tls: certificates.clientTls("bob"), session: false, followLeader: false } as const;
  await using left = await connect(cluster.endpoints[2] ?? "", n3);
  await new Promise((resolve) => setTimeout(resolve, ENDED_WITHIN_MS));
  expect(await left.get("/without-n3", { consistency: "serializable" })).toBeUndefined();
  const others = (): string => cluster.log(0) + cluster.log(1);
  await eventually(() => /CN=n3".*certificate is revoked/.test(others()), "the others to tell of n3");
  await certificates.run("node", "n3", "--force");
  await eventually(ready, "n3 to be back");
});

it("doctor reports a revocation list that is corrupt or from another CA, until it is fixed", async () => {
  const tls = { ca: "ca.crt", cert: "client-bob.crt", key: "client-bob.key" };
  const flags = Object.entries(tls).flatMap(([flag, file]) => [`--tls-${flag}`, certificates.file(file)]);
  const isTold = async (words: string): Promise<boolean> =>
    (await cli(["doctor", ...flags], { endpoints: cluster.endpoints })).stdout.includes(words);
  const own = certificates.read("ca.crl");
  for (const [list, words] of [
    [certificates.read("peer-ca.crl"), "its client port has no revocation list from a CA that it trusts"],
    ["garbage", "the TLS files of its client port cannot be used"],
  ] as const) {
    writeFileSync(certificates.file("ca.crl"), list);
    await eventually(() => isTold(words), `the doctor to say that ${words}`);
  }
  writeFileSync(certificates.file("ca.crl"), own);
  await eventually(async () => !(await isTold("client port")), "the doctor's finding to disappear");
  await using bob = await cluster.connect();
  const { certificates: ports } = await bob.report(cluster.endpoints[0] ?? "");
  expect(ports.find(({ port }) => port === "client")?.revoked).toBe(1);
});
