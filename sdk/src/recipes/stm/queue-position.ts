import { duration } from "../../errors/duration.js";
import { DeadlineExceeded } from "../../errors/quorate-error.js";
import type { TxnSpec } from "../../kv/txn.js";
import { untilDeadline } from "../../process/timeout.js";
import type { Snapshot } from "./snapshot.js";
import type { TransactionDeadline } from "./transaction-deadline.js";
import type { PreviousTxnState, Turn, Turns } from "./turns.js";

/**
 * A transaction with this many operations does not prefetch for the next one. The cluster allows 128,
 * including nested ones.
 */
const SHARING_OPS_MAX = 100;

/**
 * A transaction's position among its client's transactions on the same keys. It is in at most one key's queue
 * at a time.
 */
export class QueuePosition {
  readonly #turns: Turns;
  readonly #txnDeadline: TransactionDeadline;
  readonly #stop: AbortSignal;
  #turn: Turn | undefined;
  #left: Snapshot | undefined;

  /** Aborting `stop` cancels the wait in the queue. */
  constructor(turns: Turns, txnDeadline: TransactionDeadline, stop: AbortSignal) {
    this.#turns = turns;
    this.#txnDeadline = txnDeadline;
    this.#stop = stop;
  }

  /**
   * Before its first conflict, a transaction joins an existing queue for a key that it has read. Resolves
   * with whether it did.
   */
  async joinExistingQueue({ compares = [] }: TxnSpec): Promise<boolean> {
    if (this.#turn !== undefined) return false;
    return this.queueFor(compares.find(({ path }) => this.#turns.isTaken(path))?.path);
  }

  /** Joins the queue for a key that had a conflict. Resolves with whether it had to wait. */
  async queueFor(key: string | undefined): Promise<boolean> {
    if (key === undefined || (this.#turn?.key === key && !this.#turn.isOver())) return false;
    this.leave();
    this.#left = undefined;
    const isFirst = !this.#turns.isTaken(key);
    this.#turn = this.#turns.join(key);
    if (!isFirst) this.#left = await this.#begun(this.#turn);
    return !isFirst;
  }

  /** Whether other transactions that want the same key wait for this one. */
  get hasTurn(): boolean {
    return this.#turn?.isOver() === false;
  }

  /** The snapshot passed on by the previous transaction, if this one has just waited for it. */
  get left(): Snapshot | undefined {
    return this.#left;
  }

  /** The key to read after the writes, as a prefetch for the next queued transaction; undefined for none. */
  wantedNext({ compares = [], then = [] }: TxnSpec): string | undefined {
    const turn = this.#turn;
    const isFull = then.length >= SHARING_OPS_MAX || then.some(({ kind }) => kind === "txn");
    if (turn === undefined || turn.isOver() || !turn.isFollowed() || isFull) return undefined;
    return compares.find(({ path }) => path === turn.key)?.path;
  }

  recordResponse(): void {
    this.#turns.recordResponse();
    this.#txnDeadline.recordResponse();
  }

  /** Lets the next transaction start, and passes it this one's resulting state. */
  leave(previous?: PreviousTxnState): void {
    this.#turn?.end(previous);
  }

  /**
   * Waits until first in the queue. Without an explicit timeout, it waits as long as other transactions get
   * responses.
   */
  async #begun({ key, begun }: Turn): Promise<Snapshot | undefined> {
    const txnDeadline = this.#txnDeadline;
    const late = (): DeadlineExceeded =>
      new DeadlineExceeded(
        `transact: other transactions on ${key} did not finish within ${duration(txnDeadline.timeoutMs)}`,
      );
    for (;;) {
      const sinceMs = performance.now();
      try {
        const left = await untilDeadline(begun, txnDeadline.leftMs, late, this.#stop);
        txnDeadline.recordResponse();
        return left;
      } catch (error) {
        if (this.#stop.aborted || txnDeadline.isGiven || this.#turns.lastResponseAtMs < sinceMs) throw error;
        txnDeadline.recordResponse();
      }
    }
  }
}
