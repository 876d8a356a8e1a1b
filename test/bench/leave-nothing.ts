import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";

/** Maximum attempts to remove the folder, 100 ms apart. Killed processes may briefly keep writing to it. */
const TRIES = 30;

/**
 * Redirects the temporary files of this process and its children to one folder, which is removed on exit,
 * even after Ctrl+C. Servers and load generators exit automatically with this process.
 */
export function leaveNothing(): void {
  const folder = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  // Some programs run as another user, and need to traverse this folder.
  chmodSync(folder, 0o711);
  process.env.TMPDIR = folder;
  const remove = (): void =>
    rmSync(folder, { recursive: true, force: true, maxRetries: TRIES, retryDelay: 100 });
  // Registered last, so that it runs after the exit handlers that end the servers.
  const last = (): void => void process.on("exit", remove);
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.once(signal, () => {
      last();
      process.exit(128 + constants.signals[signal]);
    });
  }
  process.once("beforeExit", last);
}
