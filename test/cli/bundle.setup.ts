import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";

/**
 * Builds the server and CLI bundles from the latest compiled files, and assembles the `quorate` package, once
 * for all tests.
 */
export function setup(): void {
  const script = fileURLToPath(new URL("../../scripts/root-package.mjs", import.meta.url));
  execFileSync(process.execPath, [script], { stdio: "inherit" });
}
