import { rmSync } from "node:fs";
import { it } from "vitest";
import { Machines } from "./machines.ts";
import { Page } from "./page.ts";

const page = new Page("quorum-lost");

async function loseTwoMachines(machines: Machines): Promise<void> {
  for (const name of ["n2", "n3"]) {
    await machines.machine(name).end("SIGKILL");
    rmSync(machines.machine(name).dataDir, { recursive: true });
  }
  await machines.expectSymptoms(page);
  await machines.follow(page, "Check");
}

it("a permanently lost quorum: one machine's data becomes a new cluster, at old and new addresses", async () => {
  await using machines = await Machines.start();
  await loseTwoMachines(machines);
  await machines.follow(page, "Fix");
  await machines.follow(page, "Add the other nodes");
  await machines.install("n2");
  await machines.expectHealthy(["n1", "n2"]);

  await machines.type("admin", "quorate init n3 --remove");
  await machines.follow(new Page("operations", "docs"), "Adding a node");
  await machines.install("n4");
  await machines.expectHealthy(["n1", "n2", "n4"]);
});

it("a hand-made cluster recovers with the changes that the runbook notes", async () => {
  await using machines = await Machines.startHandMade();
  await loseTwoMachines(machines);
  machines.configure("n1", {});
  await machines.follow(page, "Fix");
  await machines.type("admin", "quorate member add n2 10.0.0.2:7401 --promote");
  machines.configure("n2", { join: "10.0.0.1:7400", promotion: "automatic" });
  machines.machine("n2").start();
  await machines.expectHealthy(["n1", "n2"]);
});
