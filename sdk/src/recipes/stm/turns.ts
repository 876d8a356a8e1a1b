import type { Snapshot } from "./snapshot.js";

/**
 * The longest time that a transaction may block others, in milliseconds. Its function may be waiting for one
 * of them, or its response may never arrive.
 */
const TURN_MAX_MS = 1_000;

/** The state that a transaction passes to the next one in the queue. */
export interface PreviousTxnState {
  readonly snapshot: Snapshot;
  /** When the commit was sent. Only transactions that were queued by then may use this state. */
  readonly sentAtMs: number;
}

/** A place in the line for a key. */
export interface Turn {
  readonly key: string;
  /**
   * Resolves once it is this one's turn, with the state that the one before it has left; undefined if that is
   * not known.
   */
  readonly begun: Promise<Snapshot | undefined>;
  /** Whether others are in line behind it. */
  readonly isFollowed: () => boolean;
  /** Whether it has ended, perhaps because it took too long. */
  readonly isOver: () => boolean;
  /** Leaves the line; the next one may begin. */
  readonly end: (previous?: PreviousTxnState) => void;
}

/**
 * Queues a client's transactions on the same key, in arrival order. If they ran concurrently, one would
 * succeed and all others would retry. Each passes its resulting state to the next, which therefore needs no
 * read and gets ahead of other clients. As a result, clients alternate, each draining its own queue.
 *
 * This is only an optimization: every transaction is still validated when it commits.
 */
export class Turns {
  /** For each key, the callbacks that start the queued transactions. The first one is running. */
  readonly #lines = new Map<string, Set<(previous?: PreviousTxnState) => void>>();
  #lastResponseAtMs = Number.NEGATIVE_INFINITY;

  /** Whether any transaction is queued for the key. */
  isTaken(key: string): boolean {
    return this.#lines.has(key);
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

  /** Joins the line for a key. */
  join(key: string): Turn {
    const line = this.#lines.get(key) ?? new Set();
    this.#lines.set(key, line);
    let timer: NodeJS.Timeout | undefined;
    let begin = (_previous?: PreviousTxnState): void => undefined;
    const end = (previous?: PreviousTxnState): void => {
      clearTimeout(timer);
      const [first] = line;
      if (!line.delete(begin) || first !== begin) return;
      const [next] = line;
      if (next === undefined) this.#lines.delete(key);
      else next(previous);
    };
    const joinedAtMs = performance.now();
    const begun = new Promise<Snapshot | undefined>((resolve) => {
      begin = (previous) => {
        timer = setTimeout(end, TURN_MAX_MS);
        // A state from before this transaction began could lack what its caller has seen.
        const isOfItsTime = previous !== undefined && joinedAtMs <= previous.sentAtMs;
        resolve(isOfItsTime ? previous.snapshot : undefined);
      };
    });
    line.add(begin);
    if (line.size === 1) begin();
    return { key, begun, isFollowed: () => line.size > 1, isOver: () => !line.has(begin), end };
  }
}
