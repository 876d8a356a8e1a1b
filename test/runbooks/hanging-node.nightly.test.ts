import { it } from "vitest";
import { eventuallyPasses } from "../eventually.ts";
import { Machines } from "./machines.ts";
import { Page } from "./page.ts";

it("a hung leader: the node is killed, and restarts with all its data", async () => {
  await using machines = await Machines.start();
  await using client = await machines.connect();
  await eventuallyPasses(() => client.transferLeadership("n3"));
  const { pid } = machines.machine("n3");
  if (pid === undefined) throw new Error("n3 does not run");
  process.kill(pid, "SIGSTOP");
  const page = new Page("hanging-node");
  await machines.expectSymptoms(page);
  await machines.follow(page, "Check");
  await machines.follow(page, "Fix");
  await machines.expectHealthy();
});
