import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { expect, it } from "vitest";
import { eventually, sleep } from "../eventually.ts";
import { TestProcess } from "../test-process.ts";
import { Machines } from "./machines.ts";
import { skipUnless } from "./needed-tool.ts";
import { Page } from "./page.ts";

const hasStrace = spawnSync("strace", ["--version"], { stdio: "ignore" }).status === 0;

/** A log write latency that a healthy disk never reaches, in milliseconds. */
const FAR_TOO_MUCH_MS = 250;

/** The figure that the runbook checks: each node's 99th percentile of log write latency, in milliseconds. */
function logWrites(table = ""): Map<string, number> {
  const lines = table.split("\n").map((line) => line.trim().split(/\s{2,}/));
  const column = lines.find(([first]) => first === "NODE")?.indexOf("LOG P99") ?? -1;
  return new Map(lines.map((cells) => [cells[0] ?? "", milliseconds(cells[column])]));
}

/** Parses a duration from the table; 0 if no write was measured. */
function milliseconds(time = ""): number {
  const [, number = "0", unit] = /^([\d.]+)(ms|s)$/.exec(time) ?? [];
  return Number(number) * (unit === "s" ? 1_000 : 1);
}

it("a slow disk: write latency identifies it, and the node moves to another disk", async (context) => {
  skipUnless(hasStrace, context, "strace, which makes a disk slow, is not installed");
  await using machines = await Machines.start();
  const calls = "fsync,fdatasync";
  const inject = ["-e", `trace=${calls}`, "-e", `inject=${calls}:delay_exit=400000`];
  const pid = String(machines.machine("n3").pid);
  // strace exits with the traced process.
  await using tracer = new TestProcess(["strace", "-f", "-q", "-o", "/dev/null", ...inject, "-p", pid]);
  await using client = await machines.connect({ session: true });
  const page = new Page("slow-disk");
  await machines.expectSymptoms(page);
  let isBusy = true;
  const writing = (async () => {
    while (isBusy) {
      await client.put("/busy", "now", { timeoutMs: 20_000 });
      await sleep(20);
    }
  })();
  let writes = new Map<string, number>();
  await eventually(async () => {
    writes = logWrites((await machines.follow(page, "Check", { "10s": "4s" }))[0]);
    return (writes.get("n3") ?? 0) > FAR_TOO_MUCH_MS;
  }, "the slow disk to be found");
  isBusy = false;
  await writing;
  expect(Math.max(writes.get("n1") ?? 0, writes.get("n2") ?? 0)).toBeLessThan(writes.get("n3") ?? 0);
  await machines.follow(page, "Fix");
  await machines.follow(page, "Move to another disk");
  await tracer.ended;
  await machines.follow(page, "Afterwards");
  expect(readdirSync(machines.machine("n3").dataDir)).toEqual([]);
  await machines.expectHealthy();
});

it("the slow-disk runbook stops before an unsafe disk move, and never empties a data directory in use", async () => {
  await using machines = await Machines.start();
  const page = new Page("slow-disk");
  const { pid } = machines.machine("n3");
  await machines.type("n3", "mkdir /mnt/fast/quorate");
  await machines.expectStop(page, "Move to another disk");
  await machines.expectStop(page, "Afterwards");
  await machines.type("n3", "rmdir /mnt/fast/quorate");
  await machines.machine("n2").end("SIGTERM");
  await machines.expectStop(page, "Move to another disk");
  expect(machines.machine("n3").pid).toBe(pid);
  await machines.type("n3", "test -e /var/lib/quorate/identity.json");
});
