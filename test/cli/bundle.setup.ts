import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";

/**
 * Builds the server and CLI bundles from the latest compiled files, and assembles the `quorate` package, once
 * for all tests.
 */
export function setup(): void {
  // `npm run mutations` has built the bundles, and its parallel test runs would delete each other's package.
  if (process.env.QUORATE_MUTATION !== undefined) return;
  const script = fileURLToPath(new URL("../../scripts/root-package.mjs", import.meta.url));
  execFileSync(process.execPath, [script], { stdio: "inherit" });
}
