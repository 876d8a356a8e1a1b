import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { killOnExit } from "./kill-on-exit.ts";
import type { Command } from "./server-command.ts";

/** Where the output of a process goes. */
export type Output =
  /** The process appends its stdout and stderr to a file, so a busy parent never delays it. */
  | { readonly kind: "file"; readonly path: string }
  /** The parent reads the stderr, and discards the stdout. */
  | { readonly kind: "stderr"; readonly onText: (text: string) => void };

/** How to launch a process. */
export interface LaunchOptions {
  /** The complete environment. */
  readonly env: NodeJS.ProcessEnv;
  readonly output: Output;
  /** Gives the process its own process group, so that resuming its parent's group does not resume it. */
  readonly detached?: boolean;
  /** Makes a `serverCommand` stop as on SIGTERM when this process ends, instead of being killed. */
  readonly stopsGracefully?: boolean;
}

/** How a process ended. */
export interface ProcessEnd {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** Why the process could not be started or signalled, if that happened. */
  readonly error: Error | undefined;
}

/**
 * A server's process, which does not outlive this one. If this process exits, it kills the server, even a
 * paused one. If it is killed itself, the server's stdin closes, at which a `serverCommand` exits.
 */
export class LaunchedProcess {
  readonly child: ChildProcess;
  /** Resolves when the process has ended and all of its output was read. Never rejects. */
  readonly ended: Promise<ProcessEnd>;
  #hasEnded = false;

  constructor([program, ...args]: Command, options: LaunchOptions) {
    const { output, detached = false, stopsGracefully = false } = options;
    const env = stopsGracefully ? { ...options.env, FOLLOW_PARENT_SIGNAL: "SIGTERM" } : options.env;
    if (output.kind === "file") {
      const log = openSync(output.path, "a");
      this.child = spawn(program, args, { stdio: ["pipe", log, log], env, detached });
      closeSync(log);
    } else {
      this.child = spawn(program, args, { stdio: ["pipe", "ignore", "pipe"], env, detached });
      this.child.stderr?.setEncoding("utf8").on("data", output.onText);
    }
    this.child.stdin?.on("error", () => undefined);
    if (!stopsGracefully) killOnExit(this.child);
    this.ended = new Promise((resolve) => {
      let error: Error | undefined;
      this.child.on("error", (cause) => {
        error ??= cause;
      });
      this.child.once("close", (code, signal) => {
        this.#hasEnded = true;
        resolve({ code, signal, error });
      });
    });
  }

  /** The PID, or undefined once the process has ended. */
  get pid(): number | undefined {
    return this.#hasEnded ? undefined : this.child.pid;
  }

  /** Sends a signal to the process if it is still running. */
  signal(signal: NodeJS.Signals): void {
    // A child that failed to start has no PID, and must not be signalled.
    if (this.pid !== undefined) this.child.kill(signal);
  }
}
