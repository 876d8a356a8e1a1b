import { Durations } from "../../node/durations.ts";
import type { WireErrorCode } from "../errors.ts";

/** Only one operation in this many is timed, since recording a duration costs more than some operations. */
const TIMED_EVERY = 16;

/** Counts operations and failures (by error code), and times a sample of the operations. */
export class OperationMeter {
  /** Counts by operation name. */
  readonly counts = new Map<string, number>();
  readonly failures = new Map<WireErrorCode, number>();
  /** Operations that were answered without an error. */
  succeeded = 0;
  readonly durations = new Map<string, Durations>();
  /** How long the timed operations spent in each stage. */
  readonly stages = new Map<string, Durations>();
  #begun = 0;

  /**
   * Records the start of an operation. Returns whether it is timed, in which case the caller must call `took`
   * when it completes.
   */
  begin(name: string): boolean {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
    this.#begun += 1;
    return this.#begun % TIMED_EVERY === 0;
  }

  /** Records an operation's duration and, if known, its breakdown by stage. */
  took(name: string, ms: number, stages: Readonly<Record<string, number>> = {}): void {
    timesOf(this.durations, name).add(ms);
    for (const [stage, stageMs] of Object.entries(stages)) timesOf(this.stages, stage).add(stageMs);
  }

  /** Records the completion of an operation. `code` is its error code, if it failed. */
  completed(code: WireErrorCode | undefined): void {
    if (code === undefined) this.succeeded += 1;
    else this.failures.set(code, (this.failures.get(code) ?? 0) + 1);
  }
}

function timesOf(all: Map<string, Durations>, name: string): Durations {
  const known = all.get(name);
  if (known !== undefined) return known;
  const durations = new Durations();
  all.set(name, durations);
  return durations;
}
