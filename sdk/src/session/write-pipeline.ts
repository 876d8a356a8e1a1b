import { bounds } from "../bounds.ts";
import { isMutation } from "../calls/operation.ts";
import type { PendingOperation, StreamId } from "./pending-operation.ts";

/**
 * Decides when the pending writes of a session are sent. It includes read-only transactions, which a node
 * serves after the writes ahead of them.
 *
 * Invariant: a write is sent only while all earlier pending writes are in flight on the same stream. After a
 * rejection, sending restarts from the rejected write.
 *
 * A window limits the writes in flight. It shrinks only when the node queues or rejects writes because of
 * their number, so that the backlog waits in the client, where a timeout leaves no doubt about the outcome.
 * Fewer writes would not speed up a slow disk, a long link or a busy client.
 */
export class WritePipeline {
  /**
   * The tail of the list of pending writes, which is in call order and linked through `earlier` and `later`.
   */
  #last: PendingOperation | undefined;
  #next: PendingOperation | undefined;
  #inFlight = 0;
  #window = bounds.writeWindowMax;
  /** Set while the node rejects writes for any reason, since resending a full window would be wasted. */
  #isProbing = false;

  /** Whether an overload has reduced the window. */
  get isThrottled(): boolean {
    return this.#window < bounds.writeWindowMax;
  }

  /** The write to send next. An obsolete attempt of it may still be in flight. */
  get next(): PendingOperation | undefined {
    return this.#next;
  }

  add(write: PendingOperation): void {
    write.earlier = this.#last;
    if (this.#last !== undefined) this.#last.later = write;
    this.#last = write;
    this.#next ??= write;
  }

  /** The next write, if it may be sent on `stream` now. */
  sendable(stream: StreamId): PendingOperation | undefined {
    const write = this.#next;
    if (write === undefined || write.stream !== undefined || write.retryAtMs !== 0) return undefined;
    if (write.earlier === undefined) return write;
    const window = this.#isProbing ? bounds.writeWindowMin : this.#window;
    return write.earlier.stream === stream && this.#inFlight < window ? write : undefined;
  }

  /** Records that the sendable write was sent. */
  sent(write: PendingOperation): void {
    this.#inFlight += 1;
    this.#next = write.later;
  }

  /** Adapts the window to the time that a successful write waited in the node's queue. */
  succeeded(queuedMs: number): void {
    this.#isProbing = false;
    // The adjustment is made for every write, so the window doubles or halves within one round trip.
    this.#window =
      queuedMs < bounds.writeQueuedMaxMs
        ? Math.min(bounds.writeWindowMax, this.#window + 1)
        : Math.max(bounds.writeWindowMin, Math.min(this.#window - 0.5, this.#inFlight + 1));
  }

  /**
   * Marks an in-flight write for resending. Returns true if sending restarts at this write, and false if it
   * already restarts at an earlier one.
   */
  returned(write: PendingOperation): boolean {
    this.#inFlight -= 1;
    if (this.#next !== undefined && this.#next.sequence <= write.sequence) return false;
    this.#next = write;
    return true;
  }

  /** Records a retryable rejection. `isOverload`: the node received more writes than it can serve. */
  rejected(isOverload: boolean): void {
    this.#isProbing = true;
    if (isOverload) this.#window = bounds.writeWindowMin;
  }

  /** Removes a write that has finished, with or without a response. */
  remove(write: PendingOperation): void {
    const { earlier, later } = write;
    if (write.stream !== undefined) this.#inFlight -= 1;
    if (earlier !== undefined) earlier.later = later;
    if (later !== undefined) later.earlier = earlier;
    if (this.#last === write) this.#last = earlier;
    if (this.#next === write) this.#next = later;
    write.earlier = undefined;
    write.later = undefined;
  }
}

/** The sequence of the pending mutation that must be applied before `write`; 0 for none. */
export function predecessorOf(write: PendingOperation): number {
  let { earlier } = write;
  while (earlier !== undefined && !isMutation(earlier.request)) earlier = earlier.earlier;
  return earlier?.sequence ?? 0;
}

/** Marks the mutation that names `failed` as its predecessor. A node may reject it for that reason alone. */
export function orphanSuccessor(failed: PendingOperation): void {
  let { later } = failed;
  while (later !== undefined && !isMutation(later.request)) later = later.later;
  if (later !== undefined) later.isOrphaned = true;
}
