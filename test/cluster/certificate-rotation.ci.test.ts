import { appendFileSync, copyFileSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { connect, type Quorate } from "#sdk";
import { eventually, sleep } from "../eventually.ts";
import { CertificateFolder, type ClientTls } from "./certificate-folder.ts";
import { LocalCluster } from "./local-cluster.ts";

const nodes = ["n1", "n2", "n3"];
const authorities = ["ca.crt", "peer-ca.crt"];
/** Interval between a client's puts. */
const PAUSE_MS = 25;

let old: CertificateFolder;
let next: CertificateFolder;
let cluster: LocalCluster;

beforeAll(async () => {
  old = await CertificateFolder.make(nodes, ["ann", "eve"]);
  next = await CertificateFolder.make(nodes, ["bob", "eve"]);
  cluster = await LocalCluster.start({
    flags: old.flagsOf,
    tls: trustingBoth("ann", old),
  });
});

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  old?.[Symbol.dispose]();
  next?.[Symbol.dispose]();
});

/** Clients must trust the new CA before any node uses it. */
function trustingBoth(name: string, folder: CertificateFolder): ClientTls {
  return { ...folder.clientTls(name), ca: Buffer.concat([old.read("ca.crt"), next.read("ca.crt")]) };
}

async function entering(name: string, folder: CertificateFolder, connectTimeoutMs: number): Promise<Quorate> {
  return await connect([...cluster.endpoints], { tls: trustingBoth(name, folder), connectTimeoutMs });
}

/** Applies `change` to the TLS files, and waits until every node has reloaded them. */
async function replaced(change: () => void | Promise<void>): Promise<void> {
  const times = (index: number): number => cluster.log(index).split("certificates were replaced").length;
  const before = nodes.map((_, index) => times(index));
  await change();
  const all = (): boolean => nodes.every((_, index) => times(index) > (before[index] ?? 0));
  await eventually(all, "every node to take its new files");
  // The other port reloads its files within one more polling interval.
  await sleep(1_000);
}

/** Alternates puts and gets until stopped, and records every error. */
async function load(quorate: Quorate, key: string, goesOn: () => boolean): Promise<Error[]> {
  const errors: Error[] = [];
  for (let i = 0; goesOn(); i++) {
    try {
      await quorate.put(key, String(i));
      expect((await quorate.get(key))?.text()).toBe(String(i));
    } catch (error) {
      errors.push(error instanceof Error ? error : new Error(String(error)));
    }
    await sleep(PAUSE_MS);
  }
  return errors;
}

it("rotates certificates, CAs and revocation lists without failing a request", async () => {
  let goesOn = true;
  const clients = await Promise.all([1, 2, 3].map(() => cluster.connect()));
  const loads = clients.map((client, index) => load(client, `/load/${index}`, () => goesOn));

  // First trust both old and new CAs, then install the new certificates, and finally drop the old CAs.
  await replaced(() => {
    for (const file of authorities) appendFileSync(old.file(file), next.read(file));
  });
  await replaced(() => {
    for (const name of nodes.flatMap((node) => [node, `${node}-peer`])) {
      for (const ending of ["crt", "key"]) {
        copyFileSync(next.file(`${name}.${ending}`), old.file(`${name}.${ending}`));
      }
    }
  });
  clients.push(await entering("bob", next, 15_000));
  loads.push(...clients.slice(-1).map((bob) => load(bob, "/load/bob", () => goesOn)));

  // Put the revocation lists of both CAs in one file.
  await replaced(async () => {
    for (const folder of [old, next]) await folder.run("revoke", "eve");
    appendFileSync(old.file("ca.crl"), next.read("ca.crl"));
  });
  const logs = (): string => nodes.map((_, index) => cluster.log(index)).join("");
  // On a busy machine, an attempt can time out before a node has seen its certificate.
  await eventually(async () => {
    await Promise.all([old, next].map((folder) => expect(entering("eve", folder, 2_000)).rejects.toThrow()));
    return /CN=eve".*certificate is revoked/.test(logs());
  }, "the logs to tell of eve");

  // Nodes dial each other with the new certificates.
  await cluster.shutDown(2);
  cluster.launch(2);
  const readyz = `http://127.0.0.1:${cluster.node(2).httpPort}/readyz`;
  await eventually(
    () =>
      fetch(readyz).then(
        ({ ok }) => ok,
        () => false,
      ),
    "n3 to be back",
  );

  await replaced(() => {
    for (const file of authorities) copyFileSync(next.file(file), old.file(file));
  });
  await expect(entering("ann", old, 2_000)).rejects.toThrow();

  goesOn = false;
  expect((await Promise.all(loads)).flat()).toEqual([]);
  for (const client of clients) await client.close();
});
