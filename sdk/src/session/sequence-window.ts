import { Overloaded } from "../errors/quorate-error.ts";
import type { PendingOperation } from "./pending-operation.ts";
import { SequenceMap } from "./sequence-map.ts";

/** The limits of a {@link SequenceWindow}. */
export interface SequenceLimits {
  /** The most sequence numbers that the window may span. */
  readonly pendingMax: number;
  /**
   * The result of a mutation with an unknown outcome is retained until this many more operations have been
   * issued. Less than `pendingMax`.
   */
  readonly doubtSpanMax: number;
}

/**
 * Issues a session's sequence numbers, and tracks those whose results the servers must keep. The window spans
 * from `lowestPending`, which the session reports to the servers, to `nextSequence`.
 *
 * Invariant: `lowestPending` never exceeds a pending or in-doubt sequence. An abandoned mutation that may
 * have been applied is in doubt until `forgetOutcome` is called or `doubtSpanMax` operations have followed,
 * so the servers keep its result while it may be queried. The servers reject every sequence below
 * `lowestPending`, so a delayed copy of such an operation has no effect.
 */
export class SequenceWindow {
  readonly #limits: SequenceLimits;
  /** The pending operations by sequence, in ascending order. */
  readonly #pending = new SequenceMap<PendingOperation>();
  /**
   * Sequences of mutations that may have been applied: they were abandoned, or their responses were
   * unreadable.
   */
  readonly #doubts = new Set<number>();
  #nextSequence = 1;
  /** A lower bound on `lowestPending`, which advances it. */
  #lowest = 1;

  constructor(limits: SequenceLimits) {
    this.#limits = limits;
  }

  /** The number of pending operations. */
  get size(): number {
    return this.#pending.size;
  }

  /** The sequence number of the next operation. */
  get nextSequence(): number {
    return this.#nextSequence;
  }

  /** Issues the next sequence number. The caller must `add` its operation at once. */
  issue(): number {
    return this.#nextSequence++;
  }

  add(operation: PendingOperation): void {
    this.#pending.add(operation.sequence, operation);
  }

  remove(operation: PendingOperation): void {
    this.#pending.delete(operation.sequence);
  }

  get(sequence: number): PendingOperation | undefined {
    return this.#pending.get(sequence);
  }

  /** The pending operations, in the order of their sequences. They may be added and removed meanwhile. */
  operations(): Iterable<PendingOperation> {
    return this.#pending.values();
  }

  /**
   * The lowest sequence number that is pending or has an unknown outcome. If there is none, the next sequence
   * number.
   */
  get lowestPending(): number {
    while (this.#lowest < this.#nextSequence && !this.#needsResult(this.#lowest)) this.#lowest += 1;
    return this.#lowest;
  }

  #needsResult(sequence: number): boolean {
    if (this.#pending.has(sequence)) return true;
    if (!this.#doubts.has(sequence)) return false;
    if (this.#nextSequence - sequence <= this.#limits.doubtSpanMax) return true;
    this.#doubts.delete(sequence);
    return false;
  }

  /** Marks a mutation's outcome as unknown, so that the servers keep its result for a later query. */
  doubt(sequence: number): void {
    this.#doubts.add(sequence);
  }

  /**
   * Records that a mutation's outcome will not be queried any more, so `lowestPending` may advance past it.
   */
  forgetOutcome(sequence: number): void {
    this.#doubts.delete(sequence);
  }

  /** Gives up all results that are retained only for outcome queries. */
  forgetAllOutcomes(): void {
    this.#doubts.clear();
  }

  /** Whether the limit on pending operations has been reached. */
  get isFull(): boolean {
    // Count all sequence numbers since the lowest pending one, including completed operations, because the
    // server stores a result for each.
    return this.#nextSequence - this.lowestPending >= this.#limits.pendingMax;
  }

  /** Builds the error for an operation that is rejected because the window is full. */
  overloaded(): Overloaded {
    return new Overloaded(`${this.#pending.size} operations are pending on this client: slow down`);
  }
}
