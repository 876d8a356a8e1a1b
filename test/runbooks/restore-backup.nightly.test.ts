import { rmSync } from "node:fs";
import { expect, it } from "vitest";
import { Machines } from "./machines.ts";
import { Page } from "./page.ts";

const page = new Page("restore-backup");
const names = ["n1", "n2", "n3"];

async function loseAllData(machines: Machines): Promise<void> {
  await machines.type("admin", "quorate backup create /mnt/backup.quorate");
  const all = names.map((name) => machines.machine(name));
  await Promise.all(all.map((machine) => machine.end("SIGKILL")));
  for (const { dataDir } of all) rmSync(dataDir, { recursive: true });
  for (const machine of all) machine.start();
  await machines.expectSymptoms(page);
  await machines.follow(page, "Check");
}

it("total data loss: a new cluster is restored, and an application's old files still work", async () => {
  await using machines = await Machines.start();
  await machines.type("admin", "quorate credentials shop /kept");
  await loseAllData(machines);
  // As the checklist advises.
  await machines.type("admin", "sed -i 's/state: new/state: existing/' cluster/n?/quorate.yaml");
  for (const name of names) await machines.type(name, "rm /etc/quorate/root-token");
  await machines.follow(page, "Fix");
  await machines.follow(page, "Restore");
  await machines.expectHealthy();
  await using shop = await machines.connect({
    token: machines.read("shop-credentials/token"),
    tls: { ca: machines.read("shop-credentials/ca.crt") },
  });
  expect((await shop.get("/kept"))?.text()).toBe("value");
});

it("a backup is restored without the old folders", async () => {
  await using machines = await Machines.start();
  await loseAllData(machines);
  await machines.type("admin", "rm -r cluster");
  await machines.follow(page, "Fix", { "mv -T cluster cluster.old &&": "", "--from cluster.old": "" });
  await machines.follow(page, "Restore");
  await machines.expectHealthy();
});

it("a hand-made cluster is restored with the changes that the runbook notes", async () => {
  await using machines = await Machines.startHandMade();
  await loseAllData(machines);
  for (const { machine, line } of page.commands("Fix").slice(0, names.length))
    await machines.type(machine, line);
  for (const name of names) machines.machine(name).start();
  await machines.follow(page, "Restore");
  await machines.expectHealthy();
});
