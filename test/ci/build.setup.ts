import { execFileSync } from "node:child_process";
import type { TestProject } from "vitest/node";
import { packageFile } from "#common/package-files";

/** Builds what is out of date, so that no test runs a stale bundle. Only the longer groups need the declarations. */
export function setup({ name }: TestProject): void {
  const flags = name.startsWith("smoke") ? [] : ["--types"];
  execFileSync(process.execPath, [packageFile("scripts/prepare.mjs"), ...flags], { stdio: "inherit" });
}
