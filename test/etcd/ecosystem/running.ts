import type { ChildProcess, SpawnOptions } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { spawnFollower } from "../../bench/systems/follower.ts";

/** A third-party program that runs until it is stopped, or until this process exits. */
export class Running implements AsyncDisposable {
  /** Resolves when the process has exited. */
  readonly gone: Promise<unknown>;
  readonly #child: ChildProcess;
  readonly #logFile: string;

  /** The program's output is appended to `logFile`. */
  constructor(command: readonly string[], logFile: string, options: SpawnOptions = {}) {
    this.#logFile = logFile;
    const log = openSync(logFile, "a");
    this.#child = spawnFollower(command, { ...options, stdio: ["ignore", log, log] });
    closeSync(log);
    this.gone = once(this.#child, "exit");
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  get log(): string {
    return readFileSync(this.#logFile, "utf8");
  }

  /** Sends the signal, and waits until the process exits. */
  async end(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    if (this.isRunning) this.#child.kill(signal);
    await this.gone;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.end("SIGKILL");
  }
}
