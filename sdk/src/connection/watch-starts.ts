import type { HistoryBinding } from "../endpoints/history-binding.js";
import { Deadline } from "../process/deadline.js";

/** How a write has ended. */
export type WriteEnd =
  /** The write changed nothing up to `afterRevision`, and nor did anybody who reacted to it. */
  | { readonly kind: "applied"; readonly afterRevision: number }
  | { readonly kind: "failed" }
  | { readonly kind: "unknown" };

/** The revisions after which a watch may start. They differ only if a write has an unknown outcome. */
export interface StartRange {
  /** Precedes every write that may have been applied. The watch starts here unless that is compacted. */
  readonly earliest: number;
  /** Precedes every write that is known to have been applied. */
  readonly latest: number;
}

/**
 * Tells the watches that have no start revision yet about the client's writes.
 *
 * Invariant: a watch starts before every write that the client sends after the call of `watch`. A write that
 * is sent after a server has reported a revision gets a higher one, so only those sent earlier matter. The
 * watch waits for them; a write never waits for a watch.
 */
export class WatchStarts {
  readonly #history: HistoryBinding;
  readonly #pending = new Set<WatchStart>();
  #writes = 0;

  constructor(history: HistoryBinding) {
    this.#history = history;
  }

  /** Whether any watch needs to be told about writes. */
  get isPending(): boolean {
    return this.#pending.size > 0;
  }

  /** Call at the same time as `watch`. The watch will wait at most `timeoutMs` for the writes to end. */
  add(timeoutMs: number): WatchStart {
    const seenRevision = Number(this.#history.seenRevision);
    const start = new WatchStart(seenRevision, timeoutMs, () => this.#pending.delete(start));
    this.#pending.add(start);
    return start;
  }

  /** Notes that a write is being sent. Call the returned function once, when it has ended. */
  noteWrite(): (end: WriteEnd) => void {
    const write = ++this.#writes;
    for (const start of this.#pending) start.sent(write);
    return (end) => {
      for (const start of this.#pending) start.ended(write, end);
    };
  }
}

/** Finds the start of one watch. */
export class WatchStart {
  /** A revision that precedes the call of `watch`, perhaps by a long time. */
  readonly #seenRevision: number;
  readonly #timeoutMs: number;
  readonly #forget: () => void;
  readonly #stopped = Promise.withResolvers<void>();
  /** The numbers of the first and the last write that matter. */
  #first = Number.POSITIVE_INFINITY;
  #last = 0;
  #running = 0;
  /** The lowest revision that a server has reported. Once there is one, further writes do not matter. */
  #latest = Number.POSITIVE_INFINITY;
  #hasUnknownOutcome = false;

  constructor(seenRevision: number, timeoutMs: number, forget: () => void) {
    this.#seenRevision = seenRevision;
    this.#timeoutMs = timeoutMs;
    this.#forget = forget;
  }

  /** Whether any write has been sent since the call of `watch`. */
  get hasWrites(): boolean {
    return this.#last > 0;
  }

  /** Counts a write, unless it must follow a revision that is already known. */
  sent(write: number): void {
    if (Number.isFinite(this.#latest)) return;
    this.#first = Math.min(this.#first, write);
    this.#last = write;
    this.#running += 1;
  }

  ended(write: number, end: WriteEnd): void {
    if (write < this.#first || write > this.#last) return;
    this.#running -= 1;
    if (end.kind === "applied") this.#latest = Math.min(this.#latest, end.afterRevision);
    if (end.kind === "unknown") this.#hasUnknownOutcome = true;
    if (this.#running === 0 && Number.isFinite(this.#latest)) this.stop();
  }

  /**
   * Call once, with the current revision according to a server. Waits for the writes that may precede it, and
   * counts those that do not end in time as unknown. Never rejects.
   */
  async decide(currentRevision: number): Promise<StartRange> {
    this.#latest = Math.min(this.#latest, currentRevision);
    if (this.#running > 0) {
      const deadline = new Deadline(this.#timeoutMs, () => this.stop());
      await this.#stopped.promise;
      deadline.cancel();
    }
    this.stop();
    const latest = Math.max(this.#seenRevision, this.#latest);
    const isUncertain = this.#hasUnknownOutcome || this.#running > 0;
    return { earliest: isUncertain ? this.#seenRevision : latest, latest };
  }

  /** Stops following the writes. Call it if the watch starts without `decide`, or ends. */
  stop(): void {
    this.#forget();
    this.#stopped.resolve();
  }
}
