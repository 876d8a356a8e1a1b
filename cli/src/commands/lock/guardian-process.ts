// The guardian process runs commands that may run only while a lock is held, one at a time. It stops a command
// without the help of `quorate` in two cases: if that is killed without notice (SIGKILL, the OOM killer), which
// closes the IPC channel, and if it does not postpone the deadline, because it is suspended or cannot renew its
// session. It exits once the channel is closed and the command has ended.
import { CommandProcesses } from "./command-processes.ts";
import "#common/debugger-signal";
import { setImmediate as nextIteration } from "node:timers/promises";
import { startProgram } from "../../programs/start-program.ts";
import { forwardedSignals, isEndingSignal, terminalSignals } from "../../signals/signals.ts";
import { type GuardianMessage, type GuardianOrder, type Job, machineTimeMs } from "./guardian-message.ts";
import { JobWatch } from "./job-watch.ts";

/** The descriptors above stderr that each command inherits. */
const descriptors = process.argv.slice(2).map(Number);

/** The command that is running. */
let current: Supervision | undefined;
/** The command that this process only watches. */
let watched: JobWatch | undefined;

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
  /** The terminal's signals that this process has received, and that `quorate` has yet to forward. */
  readonly #received: NodeJS.Signals[] = [];
  /** Whether the command was asked to end. Otherwise, it may leave a daemon behind on purpose. */
  #isEnding = false;

  constructor(job: Job) {
    this.#job = job;
  }

  start(): void {
    const { command, env, input, marker, deadlineMs } = this.#job;
    const onTerminal = marker !== undefined;
    if (machineTimeMs() >= deadlineMs) {
      sendToParent({ kind: "overdue" });
      this.#finish({ kind: "ended", code: null, signal: "SIGTERM" });
      return;
    }
    const options = {
      input,
      descriptors,
      detached: !onTerminal,
      env: { ...process.env, ...env, ...(marker === undefined ? {} : { [marker]: "1" }) },
    };
    const child = startProgram(command, options, (problem) => this.#finish({ kind: "failed", ...problem }));
    if (child?.pid === undefined) return;
    this.#processes = new CommandProcesses(child.pid, marker);
    // Send the PID immediately: `quorate` needs it to kill the command if this process is killed.
    sendToParent({ kind: "started", pid: child.pid });
    this.setDeadline(deadlineMs);
    child.once("exit", async (code, signal) => {
      // Ctrl-C may end the command before this process has noticed that signal.
      await nextIteration();
      if (this.#isEnding || (onTerminal && signal === "SIGINT")) await this.#endDescendants();
      this.#finish({ kind: "ended", code, signal });
    });
  }

  noteSignal(signal: NodeJS.Signals): void {
    this.#isEnding ||= isEndingSignal(signal);
    if (this.#job.marker !== undefined && terminalSignals.has(signal)) this.#received.push(signal);
  }

  /** Signals the command, except for those of its processes that have got the signal from the terminal. */
  forward(signal: NodeJS.Signals): void {
    this.#isEnding ||= isEndingSignal(signal);
    // The event loop delivers this process's own signals after the messages of the same iteration.
    setImmediate(() => {
      const index = this.#received.indexOf(signal);
      if (index < 0) return this.#processes?.signal(signal);
      this.#received.splice(index, 1);
      this.#processes?.signalOtherGroups(signal);
    });
  }

  stop(signal: NodeJS.Signals): void {
    this.#isEnding = true;
    if (signal === "SIGKILL" || this.#killTimer === undefined) this.#processes?.signal(signal);
    this.#killAfterGrace();
  }

  setDeadline(atMs: number): void {
    this.#deadlineMs = atMs;
    clearTimeout(this.#deadlineTimer);
    this.#deadlineTimer = setTimeout(
      () => {
        sendToParent({ kind: "overdue" });
        this.stop("SIGTERM");
      },
      Math.max(0, atMs - machineTimeMs()),
    );
  }

  #killAfterGrace(): void {
    const leftMs = Math.min(0, this.#deadlineMs - machineTimeMs()) + this.#job.graceMs;
    this.#killTimer ??= setTimeout(() => this.#processes?.signal("SIGKILL"), Math.max(0, leftMs));
  }

  /** A script usually ends at a signal before its children do, and they must not run without the lock. */
  async #endDescendants(): Promise<void> {
    this.#killAfterGrace();
    await this.#processes?.untilGone();
  }

  #finish(message: GuardianMessage): void {
    clearTimeout(this.#deadlineTimer);
    clearTimeout(this.#killTimer);
    current = undefined;
    if (!process.connected) process.exit(0);
    sendToParent(message);
  }
}

async function onDisconnect(): Promise<void> {
  if (current !== undefined) return current.stop("SIGTERM");
  await watched?.stop();
  process.exit(0);
}

/** An order that crosses the end of its command arrives before the next `start`, and has no effect. */
function obey(order: GuardianOrder): void {
  switch (order.kind) {
    case "start":
      current = new Supervision(order.job);
      current.start();
      return;
    case "watch":
      watched?.cancel();
      watched = new JobWatch(order.job);
      return;
    case "forward":
      current?.forward(order.signal);
      return;
    case "stop":
      current?.stop(order.signal);
      return;
    case "postpone":
      current?.setDeadline(order.deadlineMs);
      watched?.setDeadline(order.deadlineMs);
      return;
  }
}

// Signals sent to the process group are meant for the command. By default they would kill this process and
// leave the command unsupervised.
for (const signal of forwardedSignals) process.on(signal, () => current?.noteSignal(signal));
if (!process.connected) process.exit(0);
process.once("disconnect", onDisconnect);
process.on("message", obey);
