import type { Snapshot } from "./snapshot.ts";

/**
 * The longest time that a transaction may block others, in milliseconds. Its function may be waiting for one
 * of them, or its response may never arrive.
 */
const HEAD_MAX_MS = 1_000;

/** The state that a transaction passes to the next one in the queue. */
export interface PreviousTxnState {
  readonly snapshot: Snapshot;
  /** When the commit was sent. Only transactions that were queued by then may use this state. */
  readonly sentAtMs: number;
}

/** A transaction's slot in the queue for a key. */
export interface QueueSlot {
  readonly key: string;
  /**
   * Resolves when the transaction reaches the front of the queue, with the snapshot that its predecessor
   * passed on, if any.
   */
  readonly reachedFront: Promise<Snapshot | undefined>;
  /** Whether other transactions are queued behind this one. */
  readonly hasWaiters: () => boolean;
  /** Whether the transaction has left the queue, or was removed for taking too long. */
  readonly hasLeft: () => boolean;
  /** Leaves the queue, so that the next transaction can start. */
  readonly end: (previous?: PreviousTxnState) => void;
}

/**
 * Queues a client's transactions on the same key, in arrival order. If they ran concurrently, one would
 * succeed and all others would retry. Each passes its resulting state to the next, which therefore needs no
 * read and gets ahead of other clients. As a result, clients alternate, each draining its own queue.
 *
 * This is only an optimization: every transaction is still validated when it commits.
 */
export class TransactionQueues {
  /** For each key, the callbacks that start the queued transactions. The first one is running. */
  readonly #queues = new Map<string, Set<(previous?: PreviousTxnState) => void>>();
  #lastResponseAtMs = Number.NEGATIVE_INFINITY;

  /** Whether any transaction is queued for the key. */
  isTaken(key: string): boolean {
    return this.#queues.has(key);
  }

  /**
   * When a transaction of this client last got a response, which shows that the queues are making progress.
   */
  get lastResponseAtMs(): number {
    return this.#lastResponseAtMs;
  }

  /** Records that a transaction of this client got a response. */
  recordResponse(): void {
    this.#lastResponseAtMs = performance.now();
  }

  /** Joins the queue for a key. */
  join(key: string): QueueSlot {
    const line = this.#queues.get(key) ?? new Set();
    this.#queues.set(key, line);
    let timer: NodeJS.Timeout | undefined;
    let begin = (_previous?: PreviousTxnState): void => undefined;
    const end = (previous?: PreviousTxnState): void => {
      clearTimeout(timer);
      const [first] = line;
      if (!line.delete(begin) || first !== begin) return;
      const [next] = line;
      if (next === undefined) this.#queues.delete(key);
      else next(previous);
    };
    const joinedAtMs = performance.now();
    const reachedFront = new Promise<Snapshot | undefined>((resolve) => {
      begin = (previous) => {
        timer = setTimeout(end, HEAD_MAX_MS);
        // Do not reuse a snapshot from before this transaction was queued: it could miss writes that the
        // caller has already seen.
        const isRecentEnough = previous !== undefined && joinedAtMs <= previous.sentAtMs;
        resolve(isRecentEnough ? previous.snapshot : undefined);
      };
    });
    line.add(begin);
    if (line.size === 1) begin();
    return { key, reachedFront, hasWaiters: () => line.size > 1, hasLeft: () => !line.has(begin), end };
  }
}
