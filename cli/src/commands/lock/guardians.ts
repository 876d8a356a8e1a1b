import { type ChildProcess, fork } from "node:child_process";
import { fileURLToPath } from "node:url";
import { descriptorsForChildren } from "../../files/inherited-files.ts";
import { furtherStdio } from "../../programs/start-program.ts";

/** How long a guardian waits for another command, in milliseconds. */
const IDLE_MS = 10_000;

/** Read before a command opens files of its own. */
const descriptors = descriptorsForChildren();

/** The guardians that wait for a command, each with the timer that dismisses it. */
const idle = new Map<ChildProcess, NodeJS.Timeout>();

/**
 * Starts a guardian process (see guardian-process.ts). Without a terminal it gets its own process group, so that it
 * survives a signal to this process's group and can stop the command.
 */
export function startGuardian(program: URL, stdin: "inherit" | "ignore", onTerminal: boolean): ChildProcess {
  return fork(fileURLToPath(program), descriptors.map(String), {
    stdio: [stdin, "inherit", "inherit", ...furtherStdio(descriptors), "ipc"],
    execArgv: [],
    detached: !onTerminal,
    serialization: "advanced",
  });
}

/** Starts a guardian that only watches a command, and shares neither a session nor a file with it. */
export function startWatcher(program: URL): ChildProcess {
  return fork(fileURLToPath(program), [], {
    stdio: ["ignore", "ignore", "ignore", "ipc"],
    execArgv: [],
    detached: true,
  });
}

/** Returns a guardian for a command in the background. Starting one costs more than many commands do. */
export function borrowGuardian(program: URL): ChildProcess {
  const guardian = [...idle.keys()].findLast(({ connected }) => connected);
  if (guardian === undefined) return startGuardian(program, "ignore", false);
  clearTimeout(idle.get(guardian));
  idle.delete(guardian);
  guardian.ref();
  guardian.channel?.ref();
  return guardian;
}

/** Keeps a borrowed guardian for the next command. It does not keep this process alive, and exits with it. */
export function returnGuardian(guardian: ChildProcess): void {
  guardian.unref();
  guardian.channel?.unref();
  idle.set(guardian, setTimeout(() => dismissGuardian(guardian), IDLE_MS).unref());
}

/** Lets a guardian exit. */
export function dismissGuardian(guardian: ChildProcess): void {
  idle.delete(guardian);
  if (guardian.connected) guardian.disconnect();
}
