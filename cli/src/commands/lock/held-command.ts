import type { ChildProcess } from "node:child_process";
import { pathToFileURL } from "node:url";
import { programFile } from "#common/package-files";
import { CommandFailure } from "../../errors/command-failure.ts";
import { type ExitCode, exitCode, signalExitCode } from "../../errors/exit-code.ts";
import { startFailure } from "../../errors/start-failure.ts";
import { endingSignalOf, forwardedSignals, isEndingSignal } from "../../signals/signals.ts";
import { CommandProcesses } from "./command-processes.ts";
import { EarlyStop, type SessionOwner } from "./early-stop.ts";
import type { GuardianMessage, GuardianOrder } from "./guardian-message.ts";
import { borrowGuardian, dismissGuardian, returnGuardian, startGuardian, startWatcher } from "./guardians.ts";
import type { JobTimes } from "./hold-options.ts";

/** How a command is attached to this process. */
export type Attachment =
  /** The only command of this process. It gets the process's stdin and signals. */
  | { readonly kind: "foreground"; readonly onTerminal: boolean }
  /** One of a series. It gets `input` on stdin, and is stopped by the signal that is the reason of `stop`. */
  | { readonly kind: "background"; readonly input: Uint8Array | undefined; readonly stop: AbortSignal };

/** A command that may run only while a lock, permit, leadership or message is held. */
export interface HeldCommand {
  /** The program and its arguments. */
  readonly command: readonly [program: string, ...args: string[]];
  /** Variables added to the command's environment. */
  readonly env: Readonly<Record<string, string>>;
  readonly client: SessionOwner;
  /** Aborted when the ownership may have been lost. A successor may then start, so the command is killed. */
  readonly ownership: AbortSignal;
  readonly times: JobTimes;
  readonly attachment: Attachment;
}

/** How a held command ended. */
export interface HeldOutcome {
  /** A command that was stopped before its start has the exit code of that signal. */
  readonly exitCode: ExitCode;
  /** Why the ownership was lost or about to be, so that the command was stopped; otherwise undefined. */
  readonly loss: Error | undefined;
}

/**
 * A process that has waited for its lock may find another release's file here. Rename the file when its
 * messages change, so that such a process fails, instead of holding the lock without a job.
 */
const guardianUrl = pathToFileURL(programFile("cli/guardian-process"));

/**
 * Runs a command under an ownership. Resolves only after the command exits, so that the caller never releases
 * too early.
 *
 * Invariant: unless the machine is paused, the command is dead before the client's session can expire, even
 * if this process is killed or suspended. A guardian process starts the command, and stops it unless this
 * process keeps reporting renewals of the session.
 *
 * @param guardian the guardian's program.
 * @throws CommandFailure when the command cannot be started, or its guardian was killed.
 */
export async function runHeldCommand(held: HeldCommand, guardian = guardianUrl): Promise<HeldOutcome> {
  const { ownership, attachment } = held;
  const early = new EarlyStop(held.client, held.times.silenceMs);
  const lost = AbortSignal.any([ownership, early.signal]);
  const ended = new AbortController();
  const onAbort = (signal: AbortSignal, listener: () => void): void => {
    if (signal.aborted) listener();
    else signal.addEventListener("abort", listener, { once: true, signal: ended.signal });
  };
  // The command's start is delayed by a renewal, during which a signal means that it must not start.
  let guarded: GuardedCommand | undefined;
  let stoppedBy: NodeJS.Signals | undefined;
  const order = (kind: "forward" | "stop", signal: NodeJS.Signals): void => {
    if (guarded !== undefined) guarded.send({ kind, signal });
    else if (kind === "stop" || isEndingSignal(signal)) {
      stoppedBy = signal;
      early.end();
    }
  };
  const onTerminal = attachment.kind === "foreground" && attachment.onTerminal;
  const forward = (signal: NodeJS.Signals): void => order("forward", signal);
  try {
    if (attachment.kind === "foreground") for (const signal of forwardedSignals) process.on(signal, forward);
    else onAbort(attachment.stop, () => order("stop", endingSignalOf(attachment.stop.reason)));
    onAbort(ownership, () => order("stop", "SIGKILL"));
    await early.confirmed;
    if (lost.aborted) return { exitCode: signalExitCode("SIGKILL"), loss: lost.reason };
    if (stoppedBy !== undefined) return { exitCode: signalExitCode(stoppedBy), loss: undefined };

    guarded = new GuardedCommand(held, onTerminal, early.deadlineMs, guardian);
    early.onPostponed = () => guarded?.postpone(early.deadlineMs);
    const code = await guarded.ended;
    return { exitCode: code, loss: lost.reason ?? (guarded.wasOverdue ? early.reason : undefined) };
  } finally {
    early.end();
    ended.abort();
    for (const signal of forwardedSignals) process.off(signal, forward);
  }
}

/** A command and the guardian process that supervises it. */
class GuardedCommand {
  /** Resolves with the command's exit code. */
  readonly ended: Promise<ExitCode>;
  /** Whether the guardian has stopped the command at its deadline. */
  wasOverdue = false;
  readonly #guardian: ChildProcess;
  /** The second guardian of a command on a terminal. */
  #watcher: ChildProcess | undefined;
  #deadlineMs: number;
  /** Whether the command has ended, after which the guardian may be running another. */
  #isReleased = false;
  /** Set once the command has started. */
  #processes: CommandProcesses | undefined;

  constructor(
    { command, env, times, attachment }: HeldCommand,
    onTerminal: boolean,
    deadlineMs: number,
    guardian: URL,
  ) {
    const [program] = command;
    this.#deadlineMs = deadlineMs;
    const graceMs = times.killGraceMs;
    const marker = onTerminal ? `QUORATE_GUARDIAN_${process.pid}_${Date.now()}` : undefined;
    const watch = (pid: number | undefined): void => {
      if (marker === undefined) return;
      const job = { pid, marker, callerPid: process.pid, graceMs, deadlineMs: this.#deadlineMs };
      // If it cannot start, the first guardian still supervises the command.
      this.#watcher ??= startWatcher(guardian).on("error", () => undefined);
      this.#watcher.send({ kind: "watch", job } satisfies GuardianOrder, () => undefined);
    };
    watch(undefined);
    const isBackground = attachment.kind === "background";
    this.#guardian = isBackground ? borrowGuardian(guardian) : startGuardian(guardian, "inherit", onTerminal);
    this.ended = new Promise((resolve, reject) => {
      const onMessage = (message: GuardianMessage): void => {
        switch (message.kind) {
          case "started":
            this.#processes = new CommandProcesses(message.pid, marker);
            watch(message.pid);
            return;
          case "failed":
            release();
            reject(startFailure(program, message.code, message.reason));
            return;
          case "overdue":
            this.wasOverdue = true;
            return;
          case "ended":
            release();
            resolve(
              message.signal === null ? (message.code ?? exitCode.failed) : signalExitCode(message.signal),
            );
            return;
        }
      };
      const onError = (error: Error): void => reject(startFailure(program, "", error.message));
      // Emitted after the last message. The command may still run, so this process must kill it.
      const onClose = async (code: number | null): Promise<void> => {
        this.#processes?.signal("SIGKILL");
        await this.#processes?.untilGone();
        this.#watcher?.kill("SIGKILL");
        const words =
          code !== null && this.#processes === undefined
            ? "its supervisor process could not start; if quorate was upgraded or moved, restart it"
            : "its supervisor process was killed, so the command was killed too";
        reject(new CommandFailure(exitCode.failed, `${program}: ${words}`));
      };
      const release = (): void => {
        this.#isReleased = true;
        this.#watcher?.kill("SIGKILL");
        this.#guardian.off("message", onMessage).off("error", onError).off("close", onClose);
        if (isBackground) returnGuardian(this.#guardian);
        else dismissGuardian(this.#guardian);
      };
      this.#guardian.on("message", onMessage).on("error", onError).on("close", onClose);
    });
    const input = isBackground ? attachment.input : undefined;
    this.send({
      kind: "start",
      job: { command, env, input, marker, graceMs, deadlineMs },
    });
  }

  postpone(deadlineMs: number): void {
    this.#deadlineMs = deadlineMs;
    const order = { kind: "postpone", deadlineMs } as const;
    this.send(order);
    this.#watcher?.send(order, () => undefined);
  }

  /** Sends an order to the guardian. If that has exited, `ended` reports it. */
  send(order: GuardianOrder): void {
    if (!this.#isReleased) this.#guardian.send(order, () => undefined);
  }
}
