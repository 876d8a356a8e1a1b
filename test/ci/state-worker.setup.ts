import { spawnSync } from "node:child_process";
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { rolldown } from "rolldown";

const server = fileURLToPath(new URL("../../server", import.meta.url));

/**
 * Compiles the server, because its worker threads run compiled code even when a test imports the sources.
 * Type errors are printed, and do not keep the tests from running.
 */
export async function setup(): Promise<void> {
  if (process.platform === "win32") throw new Error("the tests need nodes on disk: on Windows, use WSL");
  const tsc = fileURLToPath(new URL("../../node_modules/typescript/bin/tsc", import.meta.url));
  spawnSync(process.execPath, [tsc, "-b", server], { stdio: ["ignore", 2, 2] });
  await bundleStateWorker();
}

/** Tests start hundreds of these threads, and one file loads three times as fast as its modules. */
async function bundleStateWorker(): Promise<void> {
  const input = join(server, "dist/storage/state/state-worker.js");
  const bundle = await rolldown({ input, platform: "node", logLevel: "warn" });
  const { output } = await bundle.generate({ format: "cjs", strict: true, comments: false });
  await bundle.close();
  // Another run may be starting threads.
  const file = join(server, "dist/state-worker.cjs");
  writeFileSync(`${file}.${process.pid}`, output[0].code);
  renameSync(`${file}.${process.pid}`, file);
}
