import { closeSync, openSync } from "node:fs";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";

/** Windows has no process groups, no signals between processes, and no `sh`. */
export const isWindows = process.platform === "win32";

/**
 * Checks that a command and all its children can be stopped when its lock, or another ownership, is lost.
 * Call it before acquiring anything.
 *
 * @throws CommandFailure (usage) on Windows.
 */
export function requireProcessGroups(): void {
  if (!isWindows) return;
  throw new CommandFailure(
    exitCode.usage,
    "on Windows, the command and its children cannot be stopped reliably when another client takes over: run this in WSL, or use the SDK",
  );
}

/** Whether this process has a controlling terminal, where programs prompt whatever their stdin is. */
export function hasTerminal(): boolean {
  try {
    closeSync(openSync("/dev/tty", "r"));
    return true;
  } catch {
    return false;
  }
}
