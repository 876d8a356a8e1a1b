import { Deadline } from "../../process/deadline.js";

/**
 * When a transaction gives up. A timeout given by its caller bounds all of it. Without one, the client's
 * default counts from the last answer on: a transaction that others precede takes longer, and does not fail
 * for that.
 */
export class Patience {
  readonly timeoutMs: number;
  readonly isGiven: boolean;
  #deadline: Deadline;

  constructor(timeoutMs: number | undefined, defaultMs: number) {
    this.isGiven = timeoutMs !== undefined;
    this.timeoutMs = timeoutMs ?? defaultMs;
    this.#deadline = new Deadline(this.timeoutMs);
  }

  get leftMs(): number {
    return this.#deadline.leftMs;
  }

  get passed(): boolean {
    return this.#deadline.passed;
  }

  /** The cluster has answered. */
  answered(): void {
    if (this.isGiven) return;
    this.#deadline.cancel();
    this.#deadline = new Deadline(this.timeoutMs);
  }

  end(): void {
    this.#deadline.cancel();
  }
}
