import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "node:tls";
import { afterAll, beforeAll, expect, it } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { eventually } from "../eventually.ts";
import { CertificateFolder } from "./certificate-folder.ts";
import { LocalCluster } from "./local-cluster.ts";

let certificates: CertificateFolder;
let cluster: LocalCluster;

beforeAll(async () => {
  certificates = await CertificateFolder.make(["n1", "n2", "n3", "n4"], ["ann"]);
  // The peer CA signs a certificate with the common name n3 and no alternative names.
  const folder = certificates.file("careless");
  mkdirSync(folder);
  for (const ending of ["crt", "key"]) {
    copyFileSync(certificates.file(`peer-ca.${ending}`), join(folder, `ca.${ending}`));
  }
  expect(await cli(["cert", "client", "n3", "--dir", folder])).toMatchObject({ code: 0 });
  cluster = await LocalCluster.start({
    flags: certificates.flagsOf,
    tls: certificates.clientTls("ann"),
    defaultTimeouts: true,
  });
});

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  certificates?.[Symbol.dispose]();
});

const isReady = async (index: number): Promise<boolean> => {
  const answer = await fetch(`http://127.0.0.1:${cluster.node(index).httpPort}/readyz`).catch(
    () => undefined,
  );
  return answer?.ok === true;
};

it("a previously unknown node can join with a peer certificate", async () => {
  await using quorate = await cluster.connect();
  const index = await cluster.newNode();
  await quorate.addMember("n4", cluster.peerAddress(index));
  cluster.launch(index);
  await eventually(() => isReady(index), "n4 to have joined");
  await quorate.promoteMember("n4");
});

it("rejects a peer certificate that names no member, and logs the reason on both sides", async () => {
  await cluster.shutDown(2);
  const [cert, key] = ["crt", "key"].map((ending) => certificates.file(`careless/client-n3.${ending}`));
  cluster.launch(2, ["--peer-tls-cert", cert ?? "", "--peer-tls-key", key ?? ""]);
  const problem = /the caller's certificate is for nobody, and member [0-9a-f]+ is n3 or 127\.0\.0\.1/;
  await eventually(() => problem.test(cluster.log(2)), "n3 to be told why it is refused");
  await eventually(() => problem.test(cluster.log(0) + cluster.log(1)), "the others to tell of it");
  expect(await isReady(2)).toBe(false);
  await cluster.shutDown(2);
  cluster.launch(2);
  await eventually(() => isReady(2), "n3 to be back with a certificate of its own");
});

it("verifies peer certificates on the framed transport too", async () => {
  const [called, caller] = [await cluster.answer(0), await cluster.answer(1)];
  const ids = [called.clusterId, caller.memberId, called.memberId];
  const [clusterId, from, to] = ids.map((id) => Number.parseInt(id, 16));
  const said = {
    "cluster-id": clusterId,
    from,
    to,
    protocol: 1,
    "checks-level": 1,
    life: "1-aa",
    incarnation: "aa",
  };
  const hello = Buffer.from(
    JSON.stringify(Object.fromEntries(Object.entries(said).map(([key, value]) => [`quorate-${key}`, value]))),
  );
  const length = Buffer.alloc(4);
  length.writeUInt32BE(hello.length);
  const socket = connect({
    host: "127.0.0.1",
    port: cluster.node(0).peerPort,
    ca: certificates.read("peer-ca.crt"),
    cert: readFileSync(certificates.file("careless/client-n3.crt")),
    key: readFileSync(certificates.file("careless/client-n3.key")),
  });
  socket.on("error", () => undefined).resume();
  socket.write(Buffer.concat([Buffer.from("QUORATE FRAMES 1\n"), length, hello]));
  await new Promise((resolve) => socket.once("close", resolve));
  expect(socket.bytesRead).toBe(0);
  const problem = /the caller's certificate is for nobody, and member [0-9a-f]+ is n2 or/;
  await eventually(() => problem.test(cluster.log(0)), "n1 to tell why it refused");
});
