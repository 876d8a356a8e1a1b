import type { Snapshot } from "./snapshot.js";

/**
 * How long a transaction keeps others waiting, at most, in milliseconds. Its function may wait for one of
 * them, and an answer may never come.
 */
const TURN_MAX_MS = 1_000;

/** What a transaction has left behind, for the next one in line. */
export interface PreviousTxnState {
  readonly snapshot: Snapshot;
  /** When it was sent to be committed: whoever was in line by then may go on from it. */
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
 * The transactions of one client that want the same key, in the order in which they came. Made at the same
 * time, one would succeed and all others would have to be repeated. Each leaves the next one the state that
 * it has made: so that one reads nothing, and is ahead of other clients, which have to hear of the change
 * first. Thus clients take turns, too, with all that they have in line.
 *
 * This only saves work: each transaction is checked when it commits, whether it is in turn or not.
 */
export class Turns {
  /** By key, what lets each one in its line begin. The first has its turn. */
  readonly #lines = new Map<string, Set<(previous?: PreviousTxnState) => void>>();
  #answeredAtMs = Number.NEGATIVE_INFINITY;

  /** Whether the key has a line. */
  isTaken(key: string): boolean {
    return this.#lines.has(key);
  }

  /**
   * When a transaction of this client was last answered: as long as some are, those in line do not wait in
   * vain.
   */
  get answeredAtMs(): number {
    return this.#answeredAtMs;
  }

  /** A transaction of this client was answered. */
  answered(): void {
    this.#answeredAtMs = performance.now();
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
