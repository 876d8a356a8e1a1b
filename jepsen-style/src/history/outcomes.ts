import { textOf } from "./canonical.ts";
import type { Invocation } from "./invocation.ts";
import type { Ending } from "./results.ts";

/** The longest error that a report quotes, in characters. */
const ERROR_CHARACTERS_MAX = 200;

/** The number of operations with each outcome. */
export interface OutcomeTotals {
  /** Operations that completed, including those that were refused. */
  readonly succeeded: number;
  /** Completed operations that returned false, such as a `cas` whose comparison was false. */
  readonly refused: number;
  /** Operations that are known to have had no effect. */
  readonly failed: number;
  /** Operations that may or may not have taken effect. */
  readonly unknown: number;
}

/** The outcomes of the calls of one function. */
export interface FunctionOutcomes extends OutcomeTotals {
  /** The name of the function. */
  readonly f: string;
  /** The first error that was recorded for it. */
  readonly firstError?: { readonly line: number; readonly message: string };
}

/** The number of operations that tried to change the state, and of those that are known to have done so. */
export interface Changes {
  readonly attempted: number;
  readonly succeeded: number;
}

/** Counts the outcomes of a history by function. */
export class OutcomeCounter {
  readonly changes = { attempted: 0, succeeded: 0 };
  readonly #functions = new Map<
    string,
    { -readonly [Name in keyof FunctionOutcomes]: FunctionOutcomes[Name] }
  >();

  add({ invoke: { f }, completion }: Invocation, ending: Ending, readsOnly: boolean): void {
    if (!readsOnly || ending === "refused") this.changes.attempted += 1;
    if (!readsOnly && ending === "ok") this.changes.succeeded += 1;
    const counts = this.#functions.getOrInsertComputed(f, () => ({
      f,
      succeeded: 0,
      refused: 0,
      failed: 0,
      unknown: 0,
    }));
    if (ending === "refused") counts.refused += 1;
    if (ending === "ok" || ending === "refused") {
      counts.succeeded += 1;
      return;
    }
    counts[ending === "fail" ? "failed" : "unknown"] += 1;
    const error = completion?.event.error;
    if (completion === undefined || counts.firstError !== undefined || !error) return;
    const text = typeof error === "string" ? error : textOf(error);
    counts.firstError = {
      line: completion.line,
      message: text.slice(0, ERROR_CHARACTERS_MAX).replace(/\s+/g, " "),
    };
  }

  /** The counts of each function, in the order of their first outcomes. */
  get functions(): FunctionOutcomes[] {
    return [...this.#functions.values()];
  }
}
