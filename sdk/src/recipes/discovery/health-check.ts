import { Deadline } from "../../process/deadline.js";

/**
 * Checks the health of a service instance. If it returns false or fails, the instance is not picked; any
 * other result, undefined included, means healthy. Stop checking when `signal` is aborted.
 */
export type Check = (signal: AbortSignal) => unknown;

/** Options of a {@link HealthCheck}, with times in milliseconds. */
export interface HealthCheckOptions {
  readonly check: Check;
  /** From the end of one check to the next. */
  readonly intervalMs: number;
  /** A check that takes longer has failed. */
  readonly timeoutMs: number;
}

/** Checks a service's health at intervals, one check at a time. */
export class HealthCheck {
  readonly #options: HealthCheckOptions;
  #stopped = false;
  #timer: NodeJS.Timeout | undefined;
  #giveUp: () => void = () => undefined;

  constructor(options: HealthCheckOptions) {
    this.#options = options;
  }

  /**
   * Checks at every interval until stopped, and passes each result to `onResult`. The first check is an
   * interval from now.
   */
  repeat(onResult: (healthy: boolean) => void): void {
    if (this.#stopped) return;
    this.#timer = setTimeout(async () => {
      const healthy = await this.check();
      if (!this.#stopped) onResult(healthy);
      this.repeat(onResult);
    }, this.#options.intervalMs);
  }

  /** Also abandons the check in progress. */
  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
    this.#giveUp();
  }

  /** Checks once. Resolves with false when that takes too long, though the check may go on. */
  check(): Promise<boolean> {
    const { check, timeoutMs } = this.#options;
    const giveUp = new AbortController();
    return new Promise<boolean>((resolve) => {
      const end = (healthy: boolean): void => {
        deadline.cancel();
        resolve(healthy);
      };
      this.#giveUp = () => {
        end(false);
        giveUp.abort();
      };
      const deadline = new Deadline(timeoutMs, this.#giveUp);
      Promise.resolve(giveUp.signal)
        .then(check)
        .then(
          (healthy) => end(healthy !== false),
          () => end(false),
        );
    });
  }
}
