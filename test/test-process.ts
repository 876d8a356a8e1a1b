import { type ChildProcess, type SpawnOptions, spawn, spawnSync } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { createInterface, type Interface } from "node:readline";
import type { Readable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import { killOnExit } from "#common/launcher/kill-on-exit";
import { eventually } from "./eventually.ts";

/** Where a stream goes. `keep` collects its text, `pipe` leaves it to the caller, and a number is an open file. */
type Sink = "keep" | "pipe" | "ignore" | "inherit" | number;

/** How to start a process. By default it has no input, and its output is kept. */
export interface ProcessOptions
  extends Pick<SpawnOptions, "cwd" | "env" | "uid" | "gid" | "detached" | "timeout"> {
  readonly stdin?: "pipe" | "ignore";
  readonly stdout?: Sink;
  readonly stderr?: Sink;
  /** The process appends both streams to this file instead, so a busy test never delays it. */
  readonly logFile?: string;
  /** Opens a channel for the messages of a Node.js program. */
  readonly ipc?: boolean;
}

/** The exit code and the kept output of a process that has ended. */
export interface ProcessResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Makes Linux kill a program when its parent dies. setpriv execs the program, so the PID stays the same. */
const FOLLOW_PARENT = ["/usr/bin/setpriv", "--pdeathsig", "KILL"] as const;
let canFollowParent: boolean | undefined;

function followingParent(command: readonly string[]): readonly string[] {
  const [setpriv, ...flags] = FOLLOW_PARENT;
  canFollowParent ??= spawnSync(setpriv, [...flags, "true"]).status === 0;
  return canFollowParent ? [...FOLLOW_PARENT, ...command] : command;
}

/**
 * A program that a test or a tool runs. It is killed on disposal, when this process exits, and on Linux also when
 * this process is killed.
 */
export class TestProcess implements AsyncDisposable {
  readonly child: ChildProcess;
  /** Resolves when the process has ended and its output was read. Never rejects. */
  readonly ended: Promise<{ readonly code: number | null; readonly signal: NodeJS.Signals | null }>;
  readonly #exited: Promise<unknown>;
  readonly #logFile: string | undefined;
  readonly #kept = { stdout: "", stderr: "", both: "" };
  #hasEnded = false;

  constructor(command: readonly string[], options: ProcessOptions = {}) {
    const { stdin = "ignore", stdout = "keep", stderr = "keep", logFile, ipc, ...rest } = options;
    const [program = "", ...args] = followingParent(command);
    const log = logFile === undefined ? undefined : openSync(logFile, "a");
    const sinks = [stdout, stderr].map((sink) => log ?? (sink === "keep" ? "pipe" : sink));
    const child = spawn(program, args, {
      ...rest,
      stdio: [stdin, ...sinks, ...(ipc ? ["ipc" as const] : [])],
    });
    if (log !== undefined) closeSync(log);
    if (child.pid !== undefined) killOnExit(child);
    if (stdout === "keep") this.#keep("stdout", child.stdout);
    if (stderr === "keep") this.#keep("stderr", child.stderr);
    // A program may exit before its input is written.
    child.stdin?.on("error", () => undefined);
    child.on("error", (error) => this.#append("stderr", `${error.message}\n`));
    this.child = child;
    this.#logFile = logFile;
    this.ended = new Promise((resolve) => {
      child.once("close", (code, signal) => {
        this.#hasEnded = true;
        resolve({ code, signal });
      });
    });
    this.#exited = Promise.race([this.ended, new Promise((resolve) => child.once("exit", resolve))]);
  }

  /** @throws Error if the process could not be started. */
  get pid(): number {
    if (this.child.pid === undefined) throw new Error(`${this.child.spawnargs.join(" ")} did not start`);
    return this.child.pid;
  }

  get isRunning(): boolean {
    return this.child.pid !== undefined && this.child.exitCode === null && this.child.signalCode === null;
  }

  /** Whether `ended` has resolved. That is after the exit if the process's children still hold its pipes. */
  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  get stdout(): string {
    return this.#kept.stdout;
  }

  get stderr(): string {
    return this.#kept.stderr;
  }

  /** Both streams so far, in the order of their arrival, or the text of the log file. */
  get output(): string {
    return this.#logFile === undefined ? this.#kept.both : readFileSync(this.#logFile, "utf8");
  }

  /** Reads stdout line by line. Use it with `stdout: "pipe"`. */
  lines(): Interface {
    if (this.child.stdout === null) throw new Error("stdout is not a pipe");
    return createInterface(this.child.stdout);
  }

  /** Waits until stdout matches. */
  prints(pattern: RegExp): Promise<RegExpExecArray> {
    return this.#matches("stdout", pattern);
  }

  /** Waits until stderr matches. */
  complains(pattern: RegExp): Promise<RegExpExecArray> {
    return this.#matches("stderr", pattern);
  }

  /** Sends a signal to the process if it is still running. */
  signal(signal: NodeJS.Signals): void {
    if (this.isRunning) this.child.kill(signal);
  }

  /** Sends the signal, if any, and waits for `ended`. */
  async end(signal?: NodeJS.Signals): Promise<ProcessResult> {
    if (signal !== undefined) this.signal(signal);
    const { code } = await this.ended;
    return { code, stdout: this.stdout, stderr: this.stderr };
  }

  /** Kills the process, and waits for its exit but not for its output. */
  async kill(): Promise<void> {
    this.signal("SIGKILL");
    await this.#exited;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill();
  }

  #keep(name: "stdout" | "stderr", stream: Readable | null): void {
    const decoder = new StringDecoder();
    stream?.on("data", (chunk: Buffer) => this.#append(name, decoder.write(chunk)));
    stream?.on("end", () => this.#append(name, decoder.end()));
  }

  #append(name: "stdout" | "stderr", text: string): void {
    this.#kept[name] += text;
    this.#kept.both += text;
  }

  #matches(name: "stdout" | "stderr", pattern: RegExp): Promise<RegExpExecArray> {
    return eventually(
      () => pattern.exec(this.#kept[name]),
      () => `${name} to have ${pattern}; stdout: ${this.stdout}; stderr: ${this.stderr}`,
    );
  }
}
