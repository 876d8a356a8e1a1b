import { duration } from "../../errors/duration.ts";
import { DeadlineExceeded, type QuorateError } from "../../errors/quorate-error.ts";
import { warn } from "../../process/warning.ts";

/**
 * How long a worker may own no partitions before that is reported, in milliseconds. Most outages and
 * rebalances end sooner.
 */
export const IDLE_MAX_MS = 30_000;

/** Reports a worker that should own partitions but has owned none for a long time. */
export class IdleWatch {
  readonly #root: string;
  readonly #notify: (reason: QuorateError) => void;
  #timer: NodeJS.Timeout | undefined;
  #times = 0;

  /** `root` is the group's key. If `onIdle` is not given, one process warning is emitted per idle period. */
  constructor(root: string, onIdle: ((reason: QuorateError) => void) | undefined) {
    this.#root = root;
    this.#notify = onIdle ?? ((reason) => this.#warn(reason));
  }

  /**
   * Updates whether the worker is idle, meaning that it should own partitions but owns none. The callback
   * returns the cause, if known.
   */
  update(isIdle: boolean, lastError: () => QuorateError | undefined): void {
    if (!isIdle) this.stop();
    if (!isIdle || this.#timer !== undefined) return;
    this.#timer = setInterval(() => {
      this.#times += 1;
      const cause = lastError();
      const since = duration(this.#times * IDLE_MAX_MS);
      const why = cause === undefined ? "" : `; last: ${cause.message}`;
      const message = `partitions ${this.#root}: this worker should own partitions, but has owned none for ${since}${why}`;
      this.#notify(new DeadlineExceeded(message, { cause }));
    }, IDLE_MAX_MS);
    this.#timer.unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#times = 0;
  }

  #warn({ message, code }: QuorateError): void {
    if (this.#times === 1) warn(code, message);
  }
}
