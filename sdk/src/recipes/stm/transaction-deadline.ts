import { Deadline } from "../../process/deadline.ts";

/**
 * The deadline of a transaction. An explicit timeout covers the whole call. Otherwise the client's default
 * timeout restarts with each response, so that a transaction does not fail merely because it queues behind
 * others.
 */
export class TransactionDeadline {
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

  /** Records a response from the cluster. */
  recordResponse(): void {
    if (this.isGiven) return;
    this.#deadline.cancel();
    this.#deadline = new Deadline(this.timeoutMs);
  }

  end(): void {
    this.#deadline.cancel();
  }
}
