import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, test } from "vitest";
import { WallClocks } from "./wall-clocks.ts";

/** A program that periodically prints its wall-clock time and uptime. */
const CLOCK = "setInterval(() => console.log(Date.now(), performance.now()), 50)";

/** Tolerance for the clock's error, which includes the delay until its output is read. */
const OFF_MAX_MS = 30_000;

test.runIf(WallClocks.library !== undefined)(
  "resetting a fast clock restores both its time and its rate",
  async () => {
    const directory = mkdtempSync(join(tmpdir(), "quorate-clocks-"));
    const clocks = new WallClocks(directory);
    const env = { ...process.env, ...clocks.environmentOf("n1") };
    const child = spawn(process.execPath, ["-e", CLOCK], { env, stdio: ["ignore", "pipe", "inherit"] });
    try {
      clocks.set("n1", 3_600, 100);
      let wasFast = false;
      let before: { readonly wall: number; readonly running: number } | undefined;
      for await (const line of createInterface(child.stdout)) {
        const [wall = 0, running = 0] = line.split(" ").map(Number);
        const isRight = Math.abs(wall - Date.now()) < OFF_MAX_MS;
        if (!isRight && !wasFast) clocks.set("n1", 0, 1);
        wasFast ||= !isRight;
        if (!wasFast || !isRight) continue;
        if (before !== undefined) {
          expect(Math.abs((wall - before.wall) / (running - before.running))).toBeLessThan(2);
          break;
        }
        before = { wall, running };
      }
    } finally {
      child.kill("SIGKILL");
      await once(child, "exit");
      for (const path of WallClocks.leftoversOf(child.pid ?? 0)) rmSync(path, { force: true });
      rmSync(directory, { recursive: true });
    }
  },
);
