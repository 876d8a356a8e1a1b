import type { ChildProcess } from "node:child_process";
import { rmSync } from "node:fs";
import { LaunchedProcess } from "#common/launcher/launched-process";
import type { Command } from "#common/launcher/server-command";
import { inheritedEnvironment } from "../processes/inherited-environment.ts";

/** How long a server may take to stop when asked, in milliseconds, before it is killed. */
const STOP_TIMEOUT_MS = 5_000;

/** How to start a server. */
export interface ServerProcessOptions {
  /** The node's name. */
  readonly name: string;
  /** The program and its arguments. The process lasts as long as the server does. */
  readonly command: Command;
  /** Variables added to the environment. */
  readonly env: Readonly<Record<string, string>>;
  /** File that collects the server's output, across restarts. */
  readonly logPath: string;
  /** Returns the files to clean up after killing the process with this PID. */
  readonly leftoversOf: (pid: number) => readonly string[];
  /**
   * Sends a signal to the server. Needed when the child process is only a wrapper, such as `docker start`.
   */
  readonly signal?: (signal: NodeJS.Signals, waiting: ChildProcess) => Promise<void>;
}

/** A real server process that can be killed, paused and started again. */
export class ServerProcess {
  readonly #options: ServerProcessOptions;
  #process: LaunchedProcess | undefined;
  /** Resolves when the process that is being stopped has exited. */
  #ending: Promise<void> | undefined;
  /** Whether to start a new process once the old one has exited. */
  #startsAgain = false;
  #paused = false;
  readonly #crashes: string[] = [];
  /** Exit codes that do not count as crashes. A code is listed once for each active fault that expects it. */
  readonly #expectedExits: number[] = [];

  constructor(options: ServerProcessOptions) {
    this.#options = options;
  }

  /** The node's name. */
  get name(): string {
    return this.#options.name;
  }

  /** The process's id; undefined while there is none. */
  get pid(): number | undefined {
    return this.#process?.pid;
  }

  /** Whether a process exists, paused or not. */
  get alive(): boolean {
    return this.#process !== undefined;
  }

  /** Whether the process exists and is not paused. */
  get active(): boolean {
    return this.alive && !this.#paused;
  }

  /** Unexpected exits, such as "exited with code 1". */
  get crashes(): readonly string[] {
    return this.#crashes;
  }

  /**
   * Starts the process unless there is one. Waits for one that is still ending, since both need the same
   * directory and ports.
   */
  start(): void {
    if (this.#process !== undefined) return;
    if (this.#ending !== undefined) {
      this.#startsAgain = true;
      return;
    }
    const { name, command, env, logPath, leftoversOf } = this.#options;
    const launched = new LaunchedProcess(command, {
      env: { ...inheritedEnvironment(), ...env },
      output: { kind: "file", path: logPath },
    });
    this.#process = launched;
    this.#paused = false;
    void launched.ended.then(({ code, signal, error }) => {
      for (const path of leftoversOf(launched.child.pid ?? 0)) rmSync(path, { force: true });
      if (error !== undefined) this.#crashes.push(`${name}: ${error.message}`);
      if (this.#process !== launched) return;
      // The exit was not requested, since `kill` and `stop` clear `#process` first.
      this.#process = undefined;
      if (error !== undefined || (code !== null && this.#expectedExits.includes(code))) return;
      this.#crashes.push(`${name} exited unexpectedly with ${signal === null ? `code ${code}` : signal}`);
    });
  }

  /** Treats an exit with this code as expected until the returned function is called. */
  expectExit(code: number): () => void {
    this.#expectedExits.push(code);
    return () => this.#expectedExits.splice(this.#expectedExits.indexOf(code), 1);
  }

  /** Kills the process to simulate a crash, and resolves when it has exited. */
  kill(): Promise<void> {
    return this.#end("SIGKILL", STOP_TIMEOUT_MS);
  }

  /** Kills the process until it stays dead: another fault may restart it as soon as it is gone. */
  async halt(): Promise<void> {
    do await this.kill();
    while (this.alive);
  }

  /** Suspends the process without notifying it. */
  async pause(): Promise<void> {
    if (this.#process === undefined) return;
    this.#paused = true;
    await this.#signal("SIGSTOP", this.#process);
  }

  /** Resumes a paused process. */
  async resume(): Promise<void> {
    if (this.#process === undefined) return;
    this.#paused = false;
    await this.#signal("SIGCONT", this.#process);
  }

  /**
   * Waits until the process exits by itself, as a removed member does, and kills it if that takes too long.
   */
  awaitEnd(timeoutMs: number): Promise<void> {
    return this.#end(undefined, timeoutMs);
  }

  /** Asks the process to stop, and kills it if it does not within {@link STOP_TIMEOUT_MS}. */
  async stop(): Promise<void> {
    // Resume and stop together, so that other faults never see the server as active.
    await Promise.all([this.resume(), this.#end("SIGTERM", STOP_TIMEOUT_MS)]);
  }

  async #end(signal: NodeJS.Signals | undefined, timeoutMs: number): Promise<void> {
    this.#startsAgain = false;
    const launched = this.#process;
    // Another fault may already be stopping the process.
    if (launched === undefined) return this.#ending;
    this.#process = undefined;
    const killTimer = setTimeout(() => void this.#signal("SIGKILL", launched), timeoutMs);
    this.#ending = launched.ended.then(() => {
      clearTimeout(killTimer);
      this.#ending = undefined;
      if (this.#startsAgain) this.start();
    });
    if (signal !== undefined) await this.#signal(signal, launched);
    await this.#ending;
  }

  async #signal(signal: NodeJS.Signals, launched: LaunchedProcess): Promise<void> {
    if (this.#options.signal === undefined) launched.signal(signal);
    else await this.#options.signal(signal, launched.child);
  }
}
