import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { deployed, hasSystemdAnalyze, outputOf, SYSTEMD_MIN } from "./program.js";

/** Of 10, as systemd-analyze counts what a service may do: 1.1 when this was written. */
const EXPOSURE_MAX = 1.2;

it("has a unit that systemd takes, and that may do little else than serve", ({ skip }) => {
  if (!hasSystemdAnalyze()) skip(`systemd-analyze ${SYSTEMD_MIN} or newer is not installed`);
  const folder = mkdtempSync(join(tmpdir(), "quorate-systemd-"));
  try {
    const unit = join(folder, "quorate.service");
    const text = readFileSync(deployed("systemd/quorate.service"), "utf8");
    // Only programs that are there pass, and `quorate` need not be installed.
    writeFileSync(unit, text.replace("ExecStart=quorate", `ExecStart=${process.execPath}`));
    // What it does not know it passes over, with a word on stderr.
    const { stderr } = spawnSync("systemd-analyze", ["verify", unit], { encoding: "utf8" });
    expect(stderr.split("\n").filter((line) => line.includes("quorate.service"))).toEqual([]);
    const judged = outputOf("systemd-analyze", ["security", "--offline=true", "--no-pager", unit]);
    const [, exposure] = /exposure level for \S+: ([\d.]+)/.exec(judged ?? "") ?? [];
    expect(Number(exposure)).toBeLessThanOrEqual(EXPOSURE_MAX);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
