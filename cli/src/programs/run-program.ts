import { type ChildProcess, spawnSync } from "node:child_process";
import { type ExitCode, exitCode, signalExitCode } from "../errors/exit-code.ts";
import { startFailure } from "../errors/start-failure.ts";
import { endingSignalOf } from "../signals/signals.ts";
import { isWindows } from "./platform.ts";
import { startProgram } from "./start-program.ts";

/** The grace period between the termination signal and SIGKILL, in milliseconds. */
const KILL_GRACE_MS = 5_000;

/** A program and its arguments. */
export type ProgramLine = readonly [program: string, ...args: string[]];

/** The input of a program. */
export interface ProgramInput {
  /** Added to this process's environment. */
  readonly environment: Readonly<Record<string, string>>;
  /** The data to write to the program's stdin. */
  readonly input: Uint8Array | undefined;
}

/**
 * Runs a program and resolves with its exit code once it has ended. Its child processes are told to end with
 * it.
 *
 * @param command a program with its arguments, or a line for the system's shell.
 * @param signal ends the program when aborted, with the signal given as its reason.
 * @throws CommandFailure (127 or 126, as in shells) when it cannot be started.
 */
export async function runProgram(
  command: ProgramLine | string,
  { environment, input }: ProgramInput,
  signal: AbortSignal,
): Promise<ExitCode> {
  // An empty line succeeds in a shell, but Node.js rejects it.
  if (command === "") return exitCode.ok;
  const shell = typeof command === "string";
  const line: ProgramLine = shell ? [command] : command;
  const { promise: ended, resolve, reject } = Promise.withResolvers<ExitCode>();
  const env = { ...process.env, ...environment };
  // Use a new process group so that signals also reach the program's children. A shell would not forward them.
  const options = { shell, env, input: input ?? "", descriptors: [], detached: !isWindows };
  // A shell's line may contain a secret.
  const child = startProgram(line, options, ({ code, reason }) =>
    reject(startFailure(shell ? "the shell" : line[0], code, reason)),
  );
  if (child === undefined) return ended;
  child.once("close", (code, by) => resolve(by === null ? (code ?? exitCode.failed) : signalExitCode(by)));
  let killing: NodeJS.Timeout | undefined;
  const stop = (): void => {
    signalAll(child, endingSignalOf(signal.reason));
    killing = setTimeout(() => signalAll(child, "SIGKILL"), KILL_GRACE_MS);
  };
  signal.addEventListener("abort", stop, { once: true });
  if (signal.aborted) stop();
  try {
    return await ended;
  } finally {
    signal.removeEventListener("abort", stop);
    clearTimeout(killing);
    if (signal.aborted) signalAll(child, "SIGKILL");
  }
}

/** Signals a program and its children. Windows can only kill them, and only while the program runs. */
function signalAll({ pid, exitCode, signalCode }: ChildProcess, signal: NodeJS.Signals): void {
  if (pid === undefined) return;
  if (isWindows) {
    const isRunning = exitCode === null && signalCode === null;
    if (isRunning) spawnSync("taskkill", ["/pid", String(pid), "/t", "/f"], { stdio: "ignore" });
    return;
  }
  try {
    process.kill(-pid, signal);
  } catch {
    // All processes in the group have already exited.
  }
}
