import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";

/**
 * Compiles the server, because its worker threads run compiled code even when a test imports the sources.
 * Type errors are printed, and do not keep the tests from running.
 */
export function setup(): void {
  const tsc = fileURLToPath(new URL("../../node_modules/typescript/bin/tsc", import.meta.url));
  const server = fileURLToPath(new URL("../../server", import.meta.url));
  spawnSync(process.execPath, [tsc, "-b", server], { stdio: ["ignore", 2, 2] });
}
