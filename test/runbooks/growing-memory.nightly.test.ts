import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { Machines } from "./machines.ts";
import { Page } from "./page.ts";

it("growing memory: the runbook identifies the node with the most clients, and restarts it safely", async () => {
  await using machines = await Machines.start();
  const machine = machines.machine("n3");
  await using client = await machines.connectTo("n3");
  const watches = Array.from({ length: 20 }, () => client.watch("/kept", { initial: true }));
  for (const watch of watches) await watch.next();
  const page = new Page("growing-memory");
  await machines.expectSymptoms(page, "quorate top --once");
  const checked = await machines.follow(page, "Check");
  const counts = [...(checked[1] ?? "").matchAll(/^quorate_watches (\d+)$/gm)].map(([, count]) =>
    Number(count),
  );
  expect(counts).toEqual([expect.any(Number), expect.any(Number), 20]);
  for (const watch of watches) await watch.return();
  const { pid } = machine;
  await machines.follow(page, "Fix");
  expect(machine.pid).not.toBe(pid);
  for (const [file, says] of Object.entries({
    "n3.metrics": "process_resident_memory_bytes",
    "n3.log": "{",
  })) {
    expect(readFileSync(join(machine.root, file), "utf8")).toContain(says);
  }
  await machines.expectHealthy();
});
