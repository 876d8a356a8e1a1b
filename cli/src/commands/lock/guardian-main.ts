// The guardian process runs commands that may run only while a lock is held, one at a time. It stops a command
// without the help of `quorate` in two cases: if that is killed without notice (SIGKILL, the OOM killer), which
// closes the IPC channel, and if it does not postpone the deadline, because it is suspended or cannot renew its
// session. It exits once the channel is closed and the command has ended.
import { CommandProcesses } from "./command-processes.js";
import "@quorate/common/debugger-signal";
import { spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { forwardedSignals, isEndingSignal } from "../../signals/signals.js";
import { type GuardianMessage, type GuardianOrder, type Job, machineTimeMs } from "./guardian-message.js";

/** How often to look for the processes that a command has left behind, in milliseconds. */
const POLL_MS = 20;

/** The command that is running. */
let current: Supervision | undefined;

function sendToParent(message: GuardianMessage): void {
  if (process.connected) process.send?.(message, () => undefined);
}

/** One run of a command. */
class Supervision {
  readonly #job: Job;
  /** When the command is stopped. It is dead one grace period later, however late the timer fires. */
  #deadlineMs = 0;
  #deadlineTimer: NodeJS.Timeout | undefined;
  #processes: CommandProcesses | undefined;
  #killTimer: NodeJS.Timeout | undefined;
  #isKilled = false;
  /** Whether the command was asked to end. Otherwise, it may leave a daemon behind on purpose. */
  #isEnding = false;

  constructor(job: Job) {
    this.#job = job;
  }

  start(): void {
    const { command, env, input, onTerminal, deadlineMs } = this.#job;
    if (machineTimeMs() >= deadlineMs) {
      sendToParent({ kind: "overdue" });
      this.#finish({ kind: "ended", code: null, signal: "SIGTERM" });
      return;
    }
    const [program, ...args] = command;
    const marker = onTerminal ? `QUORATE_GUARDIAN_${process.pid}_${Date.now()}` : undefined;
    const child = spawn(program, args, {
      stdio: [input === undefined ? "inherit" : "pipe", "inherit", "inherit"],
      detached: !onTerminal,
      env: { ...process.env, ...env, ...(marker === undefined ? {} : { [marker]: "1" }) },
    });
    child.once("error", (error: NodeJS.ErrnoException) => {
      this.#finish({ kind: "failed", code: error.code ?? "", reason: error.message });
    });
    if (child.pid === undefined) return;
    this.#processes = new CommandProcesses(child.pid, marker);
    // Send the PID immediately: `quorate` needs it to kill the command if this process is killed.
    sendToParent({ kind: "started", pid: child.pid, marker });
    this.setDeadline(deadlineMs);
    // A command need not read its stdin.
    child.stdin?.on("error", () => undefined).end(input);
    child.once("exit", async (code, signal) => {
      if (this.#isEnding) await this.#endDescendants();
      this.#finish({ kind: "ended", code, signal });
    });
  }

  noteSignal(signal: NodeJS.Signals): void {
    this.#isEnding ||= isEndingSignal(signal);
  }

  forward(signal: NodeJS.Signals): void {
    this.noteSignal(signal);
    this.#processes?.signal(signal);
  }

  stop(signal: NodeJS.Signals): void {
    this.#isEnding = true;
    if (signal === "SIGKILL") this.#kill();
    else if (this.#killTimer === undefined) this.#processes?.signal(signal);
    this.#killAfterGrace();
  }

  setDeadline(atMs: number): void {
    this.#deadlineMs = atMs;
    clearTimeout(this.#deadlineTimer);
    this.#deadlineTimer = setTimeout(() => {
      sendToParent({ kind: "overdue" });
      this.stop("SIGTERM");
    }, atMs - machineTimeMs());
  }

  #kill(): void {
    this.#isKilled = true;
    this.#processes?.signal("SIGKILL");
  }

  #killAfterGrace(): void {
    const leftMs = Math.min(0, this.#deadlineMs - machineTimeMs()) + this.#job.graceMs;
    this.#killTimer ??= setTimeout(() => this.#kill(), leftMs);
  }

  /** A script usually ends at a signal before its children do, and they must not run without the lock. */
  async #endDescendants(): Promise<void> {
    this.#killAfterGrace();
    while (!this.#isKilled && this.#processes?.isAnyRunning()) await sleep(POLL_MS);
  }

  #finish(message: GuardianMessage): void {
    clearTimeout(this.#deadlineTimer);
    clearTimeout(this.#killTimer);
    current = undefined;
    if (!process.connected) process.exit(0);
    sendToParent(message);
  }
}

/** An order that crosses the end of its command arrives before the next `start`, and has no effect. */
function obey(order: GuardianOrder): void {
  switch (order.kind) {
    case "start":
      current = new Supervision(order.job);
      current.start();
      return;
    case "forward":
      current?.forward(order.signal);
      return;
    case "stop":
      current?.stop(order.signal);
      return;
    case "postpone":
      current?.setDeadline(order.deadlineMs);
      return;
  }
}

// Signals sent to the process group are meant for the command. By default they would kill this process and
// leave the command unsupervised.
for (const signal of forwardedSignals) process.on(signal, () => current?.noteSignal(signal));
if (!process.connected) process.exit(0);
process.once("disconnect", () => (current === undefined ? process.exit(0) : current.stop("SIGTERM")));
process.on("message", obey);
