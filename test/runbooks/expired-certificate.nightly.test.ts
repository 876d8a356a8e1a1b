import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { Machines } from "./machines.js";
import { Page } from "./page.js";

const names = ["n1", "n2", "n3"];
/**
 * Sets a Node.js command's clock back two years, so that the one-year certificates it issues have expired.
 */
const twoYearsAgo =
  "NODE_OPTIONS='--import=data:text/javascript,const{now}=Date;Date.now=()=>now()-730*864e5;'";

const options = {
  "client-tls-cert": "/etc/quorate/NAME.crt",
  "client-tls-key": "/etc/quorate/NAME.key",
  "client-tls-ca": "/etc/quorate/ca.crt",
  "peer-tls-cert": "/etc/quorate/NAME-peer.crt",
  "peer-tls-key": "/etc/quorate/NAME-peer.key",
  "peer-tls-ca": "/etc/quorate/peer-ca.crt",
};

/**
 * Issues certificates for each node, and one shared by all clients. The CAs are kept on a separate machine.
 */
async function issueAll(machines: Machines, when = ""): Promise<void> {
  await machines.type("ca", `${when} quorate cert init --force --days 365`);
  await machines.type("ca", `${when} quorate cert client root --force`);
  for (const name of names) await certify(machines, name, when);
  const certs = join(machines.machine("ca").root, "certs");
  machines.ca = join(certs, "ca.crt");
  machines.certificate = { cert: join(certs, "client-root.crt"), key: join(certs, "client-root.key") };
}

async function certify(machines: Machines, name: string, when: string): Promise<void> {
  await machines.type("ca", `${when} quorate cert node ${name} --force`);
  await machines.type(
    "ca",
    `scp certs/{ca,peer-ca}.crt certs/${name}{,-peer}.{crt,key} root@${name}:/etc/quorate/`,
  );
}

it("an expired certificate: the node is rejected until the certificate is renewed, which needs no restart", async () => {
  await using machines = await Machines.start(options, issueAll);
  const machine = machines.machine("n3");
  await machine.end("SIGTERM");
  await certify(machines, "n3", twoYearsAgo);
  machine.start();
  const page = new Page("expired-certificate");
  await machines.expectSymptoms(page);
  const { pid } = machine;
  const [shown] = await machines.follow(page, "Check");
  expect(shown).toMatch(/n3-peer\.crt until .*expired/);
  await machines.follow(page, "Fix");
  await machines.expectHealthy();
  expect(machine.pid).toBe(pid);
});

it("expired CAs: connections fail until the CAs are replaced, which needs no restart", async () => {
  await using machines = await Machines.start(options, issueAll);
  const all = names.map((name) => machines.machine(name));
  await Promise.all(all.map((machine) => machine.end("SIGTERM")));
  await issueAll(machines, twoYearsAgo);
  for (const machine of all) machine.start();
  const page = new Page("expired-certificate");
  await machines.expectSymptoms(page);
  const pids = all.map(({ pid }) => pid);
  const [shown] = await machines.follow(page, "Check");
  expect(shown).toMatch(/\/ca\.crt until .*expired/);
  await machines.follow(page, "New CAs");
  await machines.follow(page, "Fix");
  await machines.expectHealthy();
  expect(all.map(({ pid }) => pid)).toEqual(pids);
  for (const { name, root } of all) {
    const keys = readdirSync(join(root, "etc/quorate")).filter((file) => file.endsWith(".key"));
    expect(keys.sort()).toEqual([`${name}-peer.key`, `${name}.key`]);
  }
});
