import { duration } from "../../errors/duration.ts";
import { Deadline } from "../../process/deadline.ts";

/**
 * Checks the health of a service instance. If it returns false or fails, the instance is not picked; any
 * other result, undefined included, means healthy. An error is not published, because it may contain a
 * secret: log it in the function. Stop checking when `signal` is aborted.
 */
export type Check = (signal: AbortSignal) => unknown;

/** The result of a check. */
export type Health = { readonly status: "up" } | { readonly status: "unhealthy"; readonly reason: string };

/** Options of a {@link HealthCheck}, with times in milliseconds. */
export interface HealthCheckOptions {
  readonly check: Check;
  /** The delay from the end of one check to the start of the next. */
  readonly intervalMs: number;
  /** The timeout after which a check counts as failed. */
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
  repeat(onResult: (health: Health) => void): void {
    if (this.#stopped) return;
    this.#timer = setTimeout(async () => {
      const health = await this.check();
      if (!this.#stopped) onResult(health);
      this.repeat(onResult);
    }, this.#options.intervalMs);
  }

  /** Stops the periodic checks and aborts any check in progress. */
  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
    this.#giveUp();
  }

  /** Checks once. A check that takes too long has failed, though it may still be running. */
  check(): Promise<Health> {
    const { check, timeoutMs } = this.#options;
    const giveUp = new AbortController();
    return new Promise<Health>((resolve) => {
      const end = (reason: string | undefined): void => {
        deadline.cancel();
        resolve(reason === undefined ? { status: "up" } : { status: "unhealthy", reason });
      };
      this.#giveUp = () => {
        end(`the check did not finish within ${duration(timeoutMs)}`);
        giveUp.abort();
      };
      const deadline = new Deadline(timeoutMs, this.#giveUp);
      Promise.resolve(giveUp.signal)
        .then(check)
        .then(
          (healthy) => end(healthy === false ? "the check returned false" : undefined),
          () => end("the check failed"),
        );
    });
  }
}
