import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { closeSync, openSync, unlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getSystemErrorMessage } from "node:util";

/** How a program is started. It shares the stdout and stderr of this process. */
export interface StartOptions extends Pick<SpawnOptions, "env" | "detached" | "shell"> {
  /** The program's stdin. If undefined, it inherits that of this process. */
  readonly input: string | Uint8Array | undefined;
  /** Further descriptors that it inherits. */
  readonly descriptors: readonly number[];
}

/** Why a program could not be started. `code` is the system error code, such as ENOENT. */
export interface StartProblem {
  readonly code: string;
  readonly reason: string;
}

/** Starts a program as a shell would. If that fails, it calls `onProblem`, at once or soon after. */
export function startProgram(
  [program, ...args]: readonly [program: string, ...args: string[]],
  { input, descriptors, ...options }: StartOptions,
  onProblem: (problem: StartProblem) => void,
): ChildProcess | undefined {
  const report = (error: unknown): void => onProblem(problemOf(error));
  const stdin = input === undefined ? "inherit" : (openInput(input) ?? "pipe");
  try {
    const stdio = [stdin, "inherit", "inherit", ...furtherStdio(descriptors)] as const;
    // Node.js emits some errors, such as ENOENT, and throws the others.
    const child = spawn(program, args, { ...options, stdio: [...stdio] }).once("error", report);
    // A program need not read its stdin.
    child.stdin?.on("error", () => undefined).end(input);
    return child.pid === undefined ? undefined : child;
  } catch (error) {
    report(error);
    return undefined;
  } finally {
    if (typeof stdin === "number") closeSync(stdin);
  }
}

/** The entries of `stdio` after stderr that pass these descriptors under their own numbers. */
export function furtherStdio(descriptors: readonly number[]): (number | "ignore")[] {
  const length = Math.max(0, ...descriptors) + 1;
  return Array.from({ length }, (_, fd) => (descriptors.includes(fd) ? fd : "ignore")).slice(3);
}

function problemOf(error: unknown): StartProblem {
  const {
    code = "",
    errno,
    message,
  }: NodeJS.ErrnoException = error instanceof Error ? error : new Error(String(error));
  return { code, reason: errno === undefined ? message : getSystemErrorMessage(errno) };
}

/**
 * Opens a file without a name that contains `input`. Node.js's pipes are sockets, which a program cannot open
 * as /dev/stdin. /dev/shm keeps the input off the disk. Returns undefined if no directory is writable.
 */
function openInput(input: string | Uint8Array): number | undefined {
  for (const directory of ["/dev/shm", tmpdir()]) {
    try {
      return unlinkedFile(directory, input);
    } catch {
      // It is missing, full or read-only.
    }
  }
  return undefined;
}

function unlinkedFile(directory: string, content: string | Uint8Array): number {
  const path = join(directory, `quorate-input-${randomUUID()}`);
  const writer = openSync(path, "wx", 0o600);
  let reader: number | undefined;
  try {
    reader = openSync(path, "r");
    unlinkSync(path);
    writeFileSync(writer, content);
    return reader;
  } catch (error) {
    if (reader !== undefined) closeSync(reader);
    throw error;
  } finally {
    closeSync(writer);
  }
}
