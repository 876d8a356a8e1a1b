/**
 * The cluster's elapsed time: how long it has had leaders, as far as the log shows. The deadlines of keys with
 * a TTL refer to it, so that a new leader knows their remaining time without a wall clock.
 *
 * Invariant: between two entries, it advances by no more than the real time between their appends. A leader
 * measures only its own term, which began after all earlier entries of its log were appended.
 */
export class ElapsedTime {
  /** In milliseconds. */
  nowMs = 0;
  /** The value of `nowMs` at the last entry before the current term. */
  termStartMs = 0;
  /** The number of entries that have set `nowMs` since this state was loaded. It is not replicated. */
  stamps = 0;

  /** Called for the first entry of each term. */
  beginTerm(): void {
    this.termStartMs = this.nowMs;
  }

  /** Called for an entry that its leader appended after leading for `ledMs`. */
  advance(ledMs: number): void {
    this.nowMs = Math.max(this.nowMs, this.termStartMs + ledMs);
    this.stamps += 1;
  }
}
