import { rmSync } from "node:fs";
import { it } from "vitest";
import { Machines } from "./machines.js";
import { Page } from "./page.js";

it("total data loss: a new cluster is restored from the backup", async () => {
  await using machines = await Machines.start();
  const page = new Page("restore-backup");
  await machines.type("n1", "quorate backup create /mnt/backup.quorate");
  const all = ["n1", "n2", "n3"].map((name) => machines.machine(name));
  await Promise.all(all.map((machine) => machine.end("SIGKILL")));
  for (const { dataDir } of all) rmSync(dataDir, { recursive: true });
  for (const machine of all) machine.start();
  await machines.expectSymptoms(page);
  await machines.follow(page, "Check");
  await machines.follow(page, "Fix");
  await machines.expectHealthy();
});
