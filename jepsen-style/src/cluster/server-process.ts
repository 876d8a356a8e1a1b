import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, rmSync } from "node:fs";
import { inheritedEnvironment, killOnExit } from "../processes/children.js";

/** How long a server may take to stop when asked, in milliseconds, before it is killed. */
const STOP_TIMEOUT_MS = 5_000;

/** How to start a server. */
export interface ServerProcessOptions {
  /** The node's name. */
  readonly name: string;
  /** The program and its arguments. The process lasts as long as the server does. */
  readonly command: readonly [program: string, ...args: string[]];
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
  #child: ChildProcess | undefined;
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
    return this.#child?.pid;
  }

  /** Whether a process exists, paused or not. */
  get alive(): boolean {
    return this.#child !== undefined;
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
    if (this.#child !== undefined) return;
    if (this.#ending !== undefined) {
      this.#startsAgain = true;
      return;
    }
    const { name, command, env, logPath, leftoversOf } = this.#options;
    const [program, ...args] = command;
    const log = openSync(logPath, "a");
    const child = spawn(program, args, {
      // The stdin pipe closes when this process exits, and follow-run.ts then stops the server.
      stdio: ["pipe", log, log],
      env: { ...inheritedEnvironment(), ...env },
    });
    closeSync(log);
    child.stdin?.on("error", () => undefined);
    killOnExit(child);
    this.#child = child;
    this.#paused = false;
    child.on("error", (error) => this.#crashes.push(`${name}: ${error.message}`));
    child.on("exit", (code, signal) => {
      for (const path of leftoversOf(child.pid ?? 0)) rmSync(path, { force: true });
      if (this.#child !== child) return;
      // The exit was not requested, since `kill` and `stop` clear `#child` first.
      this.#child = undefined;
      if (code !== null && this.#expectedExits.includes(code)) return;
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
    if (this.#child === undefined) return;
    this.#paused = true;
    await this.#signal("SIGSTOP", this.#child);
  }

  /** Resumes a paused process. */
  async resume(): Promise<void> {
    if (this.#child === undefined) return;
    this.#paused = false;
    await this.#signal("SIGCONT", this.#child);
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
    const child = this.#child;
    // Another fault may already be stopping the process.
    if (child === undefined) return this.#ending;
    this.#child = undefined;
    const killTimer = setTimeout(() => void this.#signal("SIGKILL", child), timeoutMs);
    this.#ending = once(child, "exit").then(() => {
      clearTimeout(killTimer);
      this.#ending = undefined;
      if (this.#startsAgain) this.start();
    });
    if (signal !== undefined) await this.#signal(signal, child);
    await this.#ending;
  }

  async #signal(signal: NodeJS.Signals, child: ChildProcess): Promise<void> {
    if (this.#options.signal === undefined) child.kill(signal);
    else await this.#options.signal(signal, child);
  }
}
