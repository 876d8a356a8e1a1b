import { rmSync } from "node:fs";
import { it } from "vitest";
import { Machines } from "./machines.js";
import { Page } from "./page.js";

it("a permanently lost quorum: one machine's data becomes a new cluster", async () => {
  await using machines = await Machines.start();
  const page = new Page("quorum-lost");
  for (const name of ["n2", "n3"]) {
    await machines.machine(name).end("SIGKILL");
    rmSync(machines.machine(name).dataDir, { recursive: true });
  }
  await machines.expectSymptoms(page);
  await machines.follow(page, "Check");
  await machines.follow(page, "Fix");
  await machines.expectHealthy(["n1", "n2"]);
});
