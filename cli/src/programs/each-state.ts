import { exitCode } from "../errors/exit-code.ts";
import { untilAborted } from "../signals/interruption.ts";
import type { Terminal } from "../terminal.ts";
import { type ProgramInput, type ProgramLine, runProgram } from "./run-program.ts";

/** An object that notifies listeners when it changes. */
export interface Followed {
  /** Calls `listener` after every change; the returned function unsubscribes it. */
  onChange(listener: () => void): () => void;
  /** Aborted when the state stops receiving updates. The abort reason gives the cause. */
  readonly signal: AbortSignal;
}

/**
 * Calls `use` for the current state and after every change, one call at a time, until `signal` is aborted.
 * Changes during a call lead to one further call.
 *
 * @throws the abort reason if the watched object stops updating.
 */
export async function forEachState(
  followed: Followed,
  use: () => Promise<void> | void,
  signal: AbortSignal,
): Promise<void> {
  let changed = new AbortController();
  const forget = followed.onChange(() => changed.abort());
  try {
    while (!signal.aborted) {
      followed.signal.throwIfAborted();
      changed = new AbortController();
      await use();
      await untilAborted(changed.signal, followed.signal, signal);
    }
  } finally {
    forget();
  }
}

/**
 * Runs a program for the current state. A failure is only reported, and the program runs again after the next
 * change.
 */
export async function runForState(
  command: ProgramLine,
  input: ProgramInput,
  terminal: Terminal,
  signal: AbortSignal,
): Promise<void> {
  const code = await runProgram(command, input, signal);
  if (code === exitCode.ok || signal.aborted) return;
  terminal.error(`quorate: ${command[0]} exited with ${code}; it runs again after the next change`);
}
