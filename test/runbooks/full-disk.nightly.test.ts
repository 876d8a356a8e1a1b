import { cpSync } from "node:fs";
import { join } from "node:path";
import { it } from "vitest";
import { SmallDisk } from "../cluster/small-disk.ts";
import { eventually } from "../eventually.ts";
import { Machines } from "./machines.ts";
import { skipUnless } from "./needed-tool.ts";
import { Page } from "./page.ts";

const MIB = 1_048_576;

it("a full disk: the node exits, and recovers once space is freed", async (context) => {
  skipUnless(SmallDisk.isPossible, context, "only root may mount a small disk");
  await using machines = await Machines.start({ "disk-space-min-bytes": String(8 * MIB) });
  const machine = machines.machine("n3");
  await machine.end("SIGTERM");
  const aside = join(machine.root, "aside");
  cpSync(machine.dataDir, aside, { recursive: true });
  using disk = new SmallDisk(machine.dataDir, 80 * MIB);
  cpSync(aside, machine.dataDir, { recursive: true });
  machine.start();
  await using own = await machines.connectTo("n3");
  await own.get("/kept", { timeoutMs: 30_000 });
  // Leave some space, or the node might exit at its next write before it detects the shortage.
  disk.fillBut(MIB / 2);
  await eventually(() => /low on disk space/.test(machine.log), "the node to see it");
  const page = new Page("full-disk");
  // These writes use up the remaining space.
  await machines.expectSymptoms(
    page,
    "quorate status; head --bytes 100000 /dev/urandom | quorate put /grows -",
  );
  await machines.follow(page, "Check");
  await machines.follow(page, "Fix", { "/var/lib/quorate/core": "/var/lib/quorate/somebody-elses-file" });
  await machines.expectHealthy();
});
