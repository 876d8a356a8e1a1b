import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { it } from "vitest";
import { Machines } from "./machines.ts";
import { Page } from "./page.ts";

it("a corrupt data directory: the node is replaced by a new member that replicates all data", async () => {
  await using machines = await Machines.start();
  const machine = machines.machine("n3");
  await machine.end("SIGTERM");
  const file = join(machine.dataDir, "log/000000000001.log");
  const bytes = readFileSync(file);
  bytes.fill(255, 1_024, 1_100);
  writeFileSync(file, bytes);
  machine.start();
  const page = new Page("damaged-data-directory");
  await machines.expectSymptoms(page);
  await machines.follow(page, "Check");
  await machines.expectStop(page, "Fix", { "quorate member check": "false" });
  await machines.type("n3", "test -e /var/lib/quorate/identity.json");
  await machines.follow(page, "Fix");
  await machines.expectHealthy();
});
