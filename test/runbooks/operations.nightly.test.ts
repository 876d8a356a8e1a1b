import { rmSync } from "node:fs";
import { expect, it } from "vitest";
import { Machines } from "./machines.ts";
import { Page } from "./page.ts";

const page = new Page("operations", "docs");
const UPDATING = "Updating the nodes' files";

async function loseDisk(machines: Machines, name: string): Promise<void> {
  await machines.machine(name).end("SIGKILL");
  rmSync(machines.machine(name).dataDir, { recursive: true });
}

it("a node is replaced at another address, and the remaining ones can still rejoin", async () => {
  await using machines = await Machines.start();
  await machines.follow(page, "Adding a node");
  await machines.install("n4");
  await machines.expectHealthy(["n1", "n2", "n3", "n4"]);
  await machines.follow(page, "Removing a node");
  await machines.follow(page, UPDATING, { "1 2 3": "1 2 4" });
  await machines.expectHealthy(["n1", "n2", "n4"]);
  expect(machines.read("cluster/admin/contexts.json")).not.toContain(machines.localized("10.0.0.3:7400"));

  await loseDisk(machines, "n1");
  await machines.follow(page, "At the same address", { n3: "n1", "10.0.0.3": "10.0.0.1" });
  await machines.install("n1");
  await machines.type(
    "n1",
    "until curl -fsS --cacert $QUORATE_TLS_CA https://10.0.0.1:7402/readyz; do sleep 1; done",
  );
  await machines.expectHealthy(["n1", "n2", "n4"]);
});

it("a node moves to another machine with its identity, and later rejoins there", async () => {
  await using machines = await Machines.start();
  await using client = await machines.connect();
  const idOf = async () => (await client.members()).find(({ name }) => name === "n2")?.memberId;
  const before = await idOf();
  await machines.follow(page, "Moving a node");
  await machines.install("n2", "n9");
  await machines.expectHealthy(["n1", "n9", "n3"], ["n1", "n2", "n3"]);
  expect(await idOf()).toBe(before);
  await machines.follow(page, UPDATING, { "1 2 3": "1 3" });
  expect(await machines.type("admin", "quorate status")).not.toContain("unreachable");

  await loseDisk(machines, "n9");
  machines.machine("n9").start();
  await machines.type(
    "n9",
    "until curl -fsS --cacert /etc/quorate/client-ca.pem https://10.0.0.9:7402/readyz; do sleep 1; done",
  );
  await machines.expectHealthy(["n1", "n9", "n3"], ["n1", "n2", "n3"]);
});

it("root's token is replaced, and the one on the nodes stops working", async () => {
  await using machines = await Machines.start();
  await using old = await machines.connect();
  const [{ id }] = await old.auth.listTokens();
  const [shown] = await machines.follow(new Page("security", "docs"), "Replacing root's token");
  expect(shown).toContain(id);
  await machines.type("admin", `quorate token rm ${id}`);
  await machines.type("n1", "systemctl restart quorate");
  await machines.expectHealthy();
  await machines.type("n1", "! quorate get /kept");
});

it("a hand-made node is replaced at the same address with `member replace`", async () => {
  await using machines = await Machines.startHandMade();
  await loseDisk(machines, "n3");
  await machines.type("admin", "until quorate member replace n3; do sleep 1; done");
  machines.configure("n3", { join: "10.0.0.1:7400,10.0.0.2:7400", promotion: "automatic" });
  machines.machine("n3").start();
  await machines.expectHealthy();
});
