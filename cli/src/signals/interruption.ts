import { CommandFailure } from "../errors/command-failure.ts";
import { type ExitCode, signalExitCode } from "../errors/exit-code.ts";
import type { Terminal } from "../terminal.ts";
import { type EndingSignal, endingSignals, isEndingSignal } from "./signals.ts";

/** Listens for termination signals until `stop` is called. */
export interface Interruption {
  /** Aborted on the first termination signal, with the {@link EndingSignal} as its reason. */
  readonly signal: AbortSignal;
  /** The first termination signal received, if any. */
  readonly by: EndingSignal | undefined;
  /** Restores the signals' default effect. */
  stop(): void;
}

const listening = new Set<AbortSignal>();

/** The signals of the current listeners. A wait that ignored them would make the process ignore Ctrl-C. */
export function interruptions(): AbortSignal[] {
  return [...listening];
}

/** Installs handlers for the termination signals, which then no longer kill the process. */
export function listenForInterruption(onSignal: (count: number) => void = () => {}): Interruption {
  const controller = new AbortController();
  let by: EndingSignal | undefined;
  let count = 0;
  const listener = (signal: NodeJS.Signals): void => {
    if (!isEndingSignal(signal)) return;
    count += 1;
    by ??= signal;
    controller.abort(signal);
    onSignal(count);
  };
  for (const signal of endingSignals) process.on(signal, listener);
  listening.add(controller.signal);
  return {
    signal: controller.signal,
    get by() {
      return by;
    },
    stop() {
      listening.delete(controller.signal);
      for (const signal of endingSignals) process.off(signal, listener);
    },
  };
}

/** Builds the error for a command interrupted by a signal, with the conventional shell exit code. */
export function interruptedBefore(work: string, by: EndingSignal): CommandFailure {
  const code: ExitCode = signalExitCode(by);
  return new CommandFailure(code, `interrupted by ${by} before ${work}`);
}

/**
 * Runs `work`, and aborts its AbortSignal if a termination signal arrives or stdout is closed. Errors caused
 * by that abort are ignored.
 *
 * @returns the termination signal, or undefined if `work` finished normally.
 * @throws CommandFailure when stdout is closed, and any other error from `work`.
 */
export async function untilInterrupted(
  { closed }: Terminal,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<EndingSignal | undefined> {
  const interruption = listenForInterruption();
  try {
    await work(AbortSignal.any([interruption.signal, closed]));
  } catch (error) {
    if (interruption.by === undefined) throw closed.aborted ? closed.reason : error;
  } finally {
    interruption.stop();
  }
  return interruption.by;
}

/**
 * Resolves once one of the signals is aborted. Keeps the process alive until then, which listeners alone do
 * not.
 */
export async function untilAborted(...signals: readonly AbortSignal[]): Promise<void> {
  const alive = setInterval(() => {}, 2 ** 30);
  try {
    await new Promise<void>((resolve) => {
      const either = AbortSignal.any([...signals]);
      if (either.aborted) resolve();
      either.addEventListener("abort", () => resolve(), { once: true });
    });
  } finally {
    clearInterval(alive);
  }
}
