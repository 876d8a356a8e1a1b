import { duration } from "../../errors/duration.ts";
import { DeadlineExceeded } from "../../errors/quorate-error.ts";
import type { TxnSpec } from "../../kv/txn.ts";
import { untilDeadline } from "../../process/timeout.ts";
import type { Snapshot } from "./snapshot.ts";
import type { TransactionDeadline } from "./transaction-deadline.ts";
import type { PreviousTxnState, QueueSlot, TransactionQueues } from "./transaction-queues.ts";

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
  readonly #queues: TransactionQueues;
  readonly #txnDeadline: TransactionDeadline;
  readonly #stop: AbortSignal;
  #slot: QueueSlot | undefined;
  #inheritedSnapshot: Snapshot | undefined;

  /** Aborting `stop` cancels the wait in the queue. */
  constructor(queues: TransactionQueues, txnDeadline: TransactionDeadline, stop: AbortSignal) {
    this.#queues = queues;
    this.#txnDeadline = txnDeadline;
    this.#stop = stop;
  }

  /**
   * Before its first conflict, a transaction joins an existing queue for a key that it has read. Resolves
   * with whether it did.
   */
  async joinExistingQueue({ compares = [] }: TxnSpec): Promise<boolean> {
    if (this.#slot !== undefined) return false;
    return this.queueFor(compares.find(({ path }) => this.#queues.isTaken(path))?.path);
  }

  /** Joins the queue for a key that had a conflict. Resolves with whether it had to wait. */
  async queueFor(key: string | undefined): Promise<boolean> {
    if (key === undefined || (this.#slot?.key === key && !this.#slot.hasLeft())) return false;
    this.leave();
    this.#inheritedSnapshot = undefined;
    const isFirst = !this.#queues.isTaken(key);
    this.#slot = this.#queues.join(key);
    if (!isFirst) this.#inheritedSnapshot = await this.#waitForFront(this.#slot);
    return !isFirst;
  }

  /** Whether other transactions that want the same key wait for this one. */
  get isQueueHead(): boolean {
    return this.#slot?.hasLeft() === false;
  }

  /** The snapshot passed on by the previous transaction, if this one has just waited for it. */
  get inheritedSnapshot(): Snapshot | undefined {
    return this.#inheritedSnapshot;
  }

  /** The key to read after the writes, as a prefetch for the next queued transaction; undefined for none. */
  keyToPrefetch({ compares = [], then = [] }: TxnSpec): string | undefined {
    const slot = this.#slot;
    const isFull = then.length >= SHARING_OPS_MAX || then.some(({ kind }) => kind === "txn");
    if (slot === undefined || slot.hasLeft() || !slot.hasWaiters() || isFull) return undefined;
    return compares.find(({ path }) => path === slot.key)?.path;
  }

  recordResponse(): void {
    this.#queues.recordResponse();
    this.#txnDeadline.recordResponse();
  }

  /** Lets the next transaction start, and passes it this one's resulting state. */
  leave(previous?: PreviousTxnState): void {
    this.#slot?.end(previous);
  }

  /**
   * Waits until first in the queue. Without an explicit timeout, it waits as long as other transactions get
   * responses.
   */
  async #waitForFront({ key, reachedFront }: QueueSlot): Promise<Snapshot | undefined> {
    const txnDeadline = this.#txnDeadline;
    const late = (): DeadlineExceeded =>
      new DeadlineExceeded(
        `transact: other transactions on ${key} did not finish within ${duration(txnDeadline.timeoutMs)}`,
      );
    for (;;) {
      const sinceMs = performance.now();
      try {
        const snapshot = await untilDeadline(reachedFront, txnDeadline.leftMs, late, this.#stop);
        txnDeadline.recordResponse();
        return snapshot;
      } catch (error) {
        if (this.#stop.aborted || txnDeadline.isGiven || this.#queues.lastResponseAtMs < sinceMs) throw error;
        txnDeadline.recordResponse();
      }
    }
  }
}
