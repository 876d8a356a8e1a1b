import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { TestProject } from "vitest/node";
import { archiveFolder } from "../packages/quorate-package.ts";

declare module "vitest" {
  interface ProvidedContext {
    /** Whether this run has assembled the package. Each of its projects calls `setup`. */
    isAssembled: boolean | undefined;
  }
}

/**
 * Builds the server and CLI bundles from the latest compiled files, and assembles the `quorate` package, once
 * for all tests.
 */
export function setup({ vitest }: TestProject): void {
  if (vitest.getProvidedContext().isAssembled) return;
  vitest.provide("isAssembled", true);
  rmSync(archiveFolder, { recursive: true, force: true });
  const script = fileURLToPath(new URL("../../scripts/root-package.mjs", import.meta.url));
  execFileSync(process.execPath, [script], { stdio: "inherit" });
}
