// The guardian process starts a command that may run only while a lock is held, and stays alive until the
// command exits. It stops the command without the help of `quorate` in two cases: if that is killed without
// notice (SIGKILL, the OOM killer), which closes the IPC channel, and if it does not postpone the deadline,
// because it is suspended or cannot renew its session.
//
// Arguments: the grace period in milliseconds; the first deadline; "group" to give the command its own process
// group, or "terminal" to keep it in the terminal's foreground group; then the command.
import { CommandProcesses } from "./command-processes.js";
import "@quorate/common/debugger-signal";
import { spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { forwardedSignals, isEndingSignal } from "../../signals/signals.js";
import { type GuardianMessage, type GuardianOrder, machineTimeMs } from "./guardian-message.js";

/** How often to look for the processes that a command has left behind, in milliseconds. */
const POLL_MS = 20;

const [grace, firstDeadline, place, program, ...args] = process.argv.slice(2);
if (program === undefined) throw new Error("the guardian needs a command");
const graceMs = Number(grace);

/** When the command is stopped. It is dead one grace period later, however late the timer fires. */
let deadlineMs = Number(firstDeadline);
let deadlineTimer: NodeJS.Timeout | undefined;
let processes: CommandProcesses | undefined;
let killTimer: NodeJS.Timeout | undefined;
let isKilled = false;
/** Whether the command was asked to end. Otherwise, it may leave a daemon behind on purpose. */
let isEnding = false;

function sendToParent(message: GuardianMessage): Promise<void> {
  return new Promise((resolve) => {
    if (process.send === undefined || !process.connected) resolve();
    else process.send(message, () => resolve());
  });
}

function noteSignal(signal: NodeJS.Signals): void {
  isEnding ||= isEndingSignal(signal);
}

function kill(): void {
  isKilled = true;
  processes?.signal("SIGKILL");
}

function killAfterGrace(): void {
  killTimer ??= setTimeout(kill, Math.min(0, deadlineMs - machineTimeMs()) + graceMs);
}

function stop(signal: NodeJS.Signals): void {
  isEnding = true;
  if (signal === "SIGKILL") kill();
  else if (killTimer === undefined) processes?.signal(signal);
  killAfterGrace();
}

function setDeadline(atMs: number): void {
  deadlineMs = atMs;
  clearTimeout(deadlineTimer);
  deadlineTimer = setTimeout(() => {
    void sendToParent({ kind: "overdue" });
    stop("SIGTERM");
  }, atMs - machineTimeMs());
}

function obey(order: GuardianOrder): void {
  switch (order.kind) {
    case "forward":
      noteSignal(order.signal);
      processes?.signal(order.signal);
      return;
    case "stop":
      stop(order.signal);
      return;
    case "postpone":
      setDeadline(order.deadlineMs);
      return;
  }
}

/** A script usually ends at a signal before its children do, and they must not run without the lock. */
async function endDescendants(): Promise<void> {
  killAfterGrace();
  while (!isKilled && processes?.isAnyRunning()) await sleep(POLL_MS);
}

async function exitWith(message: GuardianMessage): Promise<never> {
  await sendToParent(message);
  process.exit(0);
}

function start(command: string): void {
  const ownGroup = place === "group";
  const marker = ownGroup ? undefined : `QUORATE_GUARDIAN_${process.pid}_${Date.now()}`;
  const env = marker === undefined ? process.env : { ...process.env, [marker]: "1" };
  const child = spawn(command, args, { stdio: "inherit", detached: ownGroup, env });
  child.once("error", (error: NodeJS.ErrnoException) => {
    void exitWith({ kind: "failed", code: error.code ?? "", reason: error.message });
  });
  if (child.pid === undefined) return;
  processes = new CommandProcesses(child.pid, marker);
  // Send the PID immediately: `quorate` needs it to kill the command if this process is killed.
  void sendToParent({ kind: "started", pid: child.pid, marker });
  child.once("exit", async (code, signal) => {
    if (isEnding) await endDescendants();
    await exitWith({ kind: "ended", code, signal });
  });
}

// Signals sent to the process group are meant for the command. By default they would kill this process and
// leave the command unsupervised.
for (const signal of forwardedSignals) process.on(signal, noteSignal);

if (!process.connected) process.exit(0);
if (machineTimeMs() < deadlineMs) {
  // No event is handled between these statements, so the command never runs unsupervised.
  start(program);
  process.once("disconnect", () => stop("SIGTERM"));
  process.on("message", obey);
  setDeadline(deadlineMs);
} else {
  void sendToParent({ kind: "overdue" });
  void exitWith({ kind: "ended", code: null, signal: "SIGTERM" });
}
