import { expect, it } from "vitest";
import { daysAgo } from "./earlier-clock.ts";
import { Machines } from "./machines.ts";
import { Page } from "./page.ts";

const page = new Page("expired-certificate");

it("an expired certificate: the node is rejected until the certificate is renewed, which needs no restart", async () => {
  await using machines = await Machines.start();
  const machine = machines.machine("n3");
  await machine.end("SIGTERM");
  await machines.type(
    "admin",
    `${daysAgo(730)} quorate cert node n3 --dir cluster/admin --machine cluster/n3 --force`,
  );
  await machines.type("admin", "scp cluster/n3/*.pem root@10.0.0.3:/etc/quorate/");
  machine.start();
  await machines.expectSymptoms(page);
  const { pid } = machine;
  const [shown] = await machines.follow(page, "Check");
  expect(shown).toMatch(/peer-cert\.pem until .*expired/);
  await machines.follow(page, "Fix");
  await machines.expectHealthy();
  expect(machine.pid).toBe(pid);
});

it("nodes that require client certificates accept root's once it is renewed, and reject a revoked one", async () => {
  await using machines = await Machines.start();
  await machines.type("admin", `${daysAgo(730)} quorate cert client root --dir cluster/admin`);
  await machines.type("admin", "quorate cert client ann --dir cluster/admin");
  // The manual's two edits.
  const settings = new Page("security", "docs").quoted("Client certificates", /^"tls-/).join(", ");
  await machines.type("admin", `sed -i 's|"tls-ca"|${settings}, &|' cluster/admin/contexts.json`);
  await machines.type("admin", "sed -i 's/^#client-tls/client-tls/' cluster/n?/quorate.yaml");
  await machines.follow(new Page("operations", "docs"), "Updating the nodes' files");
  for (const name of ["n1", "n2", "n3"]) await machines.type(name, "systemctl restart quorate");
  await machines.type("admin", "! quorate stat --timeout 2s");
  await machines.follow(page, "Client certificates");
  await machines.follow(page, "Fix");

  const asAnn =
    "quorate auth whoami --timeout 2s --tls-cert cluster/admin/client-ann.crt --tls-key cluster/admin/client-ann.key";
  await machines.type("admin", `until ${asAnn}; do sleep 1; done`);
  await machines.follow(new Page("security", "docs"), "Revoking a certificate");
  await machines.follow(page, "Fix");
  expect(await machines.type("admin", `while ${asAnn}; do sleep 1; done; quorate get /kept`)).toContain(
    "value",
  );
});
