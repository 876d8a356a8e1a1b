/** A step and its expected duration. */
export interface Step {
  readonly name: string;
  readonly seconds: number;
}

/**
 * Reports the current step and the remaining time, estimated from the expected durations and the pace so far.
 */
export class Progress {
  readonly #steps: readonly Step[];
  readonly #secondsMax: number;
  readonly #startedMs = performance.now();
  #done = 0;

  /** `secondsMax` is the time limit for all steps together. */
  constructor(steps: readonly Step[], secondsMax: number) {
    this.#steps = steps;
    this.#secondsMax = secondsMax;
  }

  /**
   * Begins the next step. Returns the fraction of its planned time that it may use, at most 1, with all
   * remaining steps shortened equally.
   */
  next(): number {
    const step = this.#steps[this.#done];
    const before = secondsOf(this.#steps.slice(0, this.#done));
    const elapsed = (performance.now() - this.#startedMs) / 1_000;
    // The first step alone is too small a sample to estimate the pace.
    const pace = before > SETTLED_SECONDS ? elapsed / before : 1;
    const left = secondsOf(this.#steps.slice(this.#done)) * pace;
    const share = Math.min(1, Math.max(0, this.#secondsMax - elapsed) / left);
    this.#done += 1;
    process.stderr.write(
      `${this.#done}/${this.#steps.length} ${step?.name}; ${inMinutes(elapsed)} gone, about ${inMinutes(left * share)} left` +
        `${share < 1 ? ", if there are fewer rounds" : ""}\n`,
    );
    return share;
  }
}

/** Minimum elapsed time before the observed pace is used for estimates. */
const SETTLED_SECONDS = 60;

function secondsOf(steps: readonly Step[]): number {
  return steps.reduce((sum, { seconds }) => sum + seconds, 0);
}

function inMinutes(seconds: number): string {
  return `${Math.floor(seconds / 60)}:${String(Math.floor(seconds % 60)).padStart(2, "0")}`;
}
