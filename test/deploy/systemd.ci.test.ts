import { spawnSync } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { deployed, hasSystemdAnalyze, outputOf, SYSTEMD_MIN } from "./program.ts";

/** Maximum exposure score of systemd-analyze, out of 10. The unit scores about 1.1. */
const EXPOSURE_MAX = 1.2;

it("the systemd unit is valid and tightly sandboxed", ({ skip }) => {
  if (!hasSystemdAnalyze()) skip(`systemd-analyze ${SYSTEMD_MIN} or newer is not installed`);
  const folder = mkdtempSync(join(tmpdir(), "quorate-systemd-"));
  try {
    const unit = join(folder, "quorate.service");
    copyFileSync(deployed("systemd/quorate.service"), unit);
    // systemd ignores unknown settings, with a warning on stderr.
    const { stderr } = spawnSync("systemd-analyze", ["verify", unit], { encoding: "utf8" });
    expect(stderr.split("\n").filter((line) => line.includes("quorate.service"))).toEqual([]);
    const judged = outputOf("systemd-analyze", ["security", "--offline=true", "--no-pager", unit]);
    const [, exposure] = /exposure level for \S+: ([\d.]+)/.exec(judged ?? "") ?? [];
    expect(Number(exposure)).toBeLessThanOrEqual(EXPOSURE_MAX);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

it("the units that upload backups are valid", ({ skip }) => {
  if (!hasSystemdAnalyze()) skip(`systemd-analyze ${SYSTEMD_MIN} or newer is not installed`);
  const units = ["service", "timer"].map((kind) => deployed(`systemd/quorate-upload.${kind}`));
  const { stderr } = spawnSync("systemd-analyze", ["verify", ...units], { encoding: "utf8" });
  const problems = stderr.split("\n").filter((line) => line.includes("quorate-upload"));
  // rclone need not be installed here.
  expect(problems.filter((line) => !line.includes("Command rclone is not executable"))).toEqual([]);
});
