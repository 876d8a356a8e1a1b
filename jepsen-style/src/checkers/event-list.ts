/** When an operation was invoked and completed; undefined if the outcome is unknown. */
export interface Span {
  readonly invokedAt: number;
  readonly completedAt: number | undefined;
  readonly abandonedAt?: number | undefined;
}

/**
 * The events of the operations not linearized yet, as two linked lists of integers.
 *
 * Definite operations are renumbered 0 to `definite - 1` in the order of their invocations. Event `n` below
 * `definite` is the invocation of operation `n`, event `definite + n` its completion, and `end` closes the
 * list. Indeterminate operations are renumbered in the same way and have invocations only: they have no
 * completion that anything waits for.
 */
export class EventList {
  /** How many operations have a known outcome. */
  readonly definite: number;
  /** The number of operations with an unknown outcome. */
  readonly indeterminate: number;
  /** The sentinel event that terminates the list of definite operations. */
  readonly end: number;
  /** Map the numbers of definite and indeterminate operations to their indexes in the caller's list. */
  readonly definiteOps: Int32Array;
  readonly indeterminateOps: Int32Array;
  /** The successor of each event. `next[end]` is the first event. */
  readonly next: Int32Array;
  /** Element `n` is the number of definite operations invoked before operation `n` completed. */
  readonly invokedBefore: Int32Array;
  readonly #previous: Int32Array;
  readonly #times: Float64Array;
  readonly #indeterminateTimes: Float64Array;

  constructor(spans: readonly Span[]) {
    const starts = spans.map(({ invokedAt }) => invokedAt);
    const ends = spans.map(({ completedAt }) => completedAt);
    const byInvocation = starts.map((_, op) => op).sort((a, b) => (starts[a] ?? 0) - (starts[b] ?? 0));
    this.definiteOps = new Int32Array(byInvocation.filter((op) => ends[op] !== undefined));
    this.indeterminateOps = new Int32Array(byInvocation.filter((op) => ends[op] === undefined));
    this.definite = this.definiteOps.length;
    this.indeterminate = this.indeterminateOps.length;
    this.end = 2 * this.definite;
    this.#times = new Float64Array(this.end);
    this.#indeterminateTimes = Float64Array.from(this.indeterminateOps, (op) => starts[op] ?? 0);
    const times = this.#times;
    const completions: number[] = [];
    for (let n = 0; n < this.definite; n++) {
      times[n] = starts[this.definiteOps[n] ?? 0] ?? 0;
      times[this.definite + n] = ends[this.definiteOps[n] ?? 0] ?? 0;
      completions.push(this.definite + n);
    }
    completions.sort((a, b) => (times[a] ?? 0) - (times[b] ?? 0));

    this.next = new Int32Array(this.end + 1);
    this.#previous = new Int32Array(this.end + 1).fill(this.end);
    this.invokedBefore = new Int32Array(this.definite);
    this.next[this.end] = this.end;
    let invoked = 0;
    for (const event of completions) {
      while (invoked < this.definite && (times[invoked] ?? 0) <= (times[event] ?? 0)) this.#append(invoked++);
      this.invokedBefore[event - this.definite] = invoked;
      this.#append(event);
    }
  }

  /** The first event still in the list. */
  get first(): number {
    return this.next[this.end] ?? this.end;
  }

  /** Whether indeterminate operation `n` was invoked before the event. */
  invokedBeforeEvent(n: number, event: number): boolean {
    return event === this.end || (this.#indeterminateTimes[n] ?? 0) < (this.#times[event] ?? 0);
  }

  /** Takes definite operation `n` out of the list. */
  lift(n: number): void {
    this.#remove(n);
    this.#remove(this.definite + n);
  }

  /** Reinserts definite operation `n`. Calls must undo those of `lift` in reverse order. */
  unlift(n: number): void {
    this.#restore(this.definite + n);
    this.#restore(n);
  }

  #append(event: number): void {
    this.#previous[event] = this.#previous[this.end] ?? this.end;
    this.next[event] = this.end;
    this.#restore(event);
  }

  #remove(event: number): void {
    const before = this.#previous[event] ?? this.end;
    const after = this.next[event] ?? this.end;
    this.next[before] = after;
    this.#previous[after] = before;
  }

  #restore(event: number): void {
    this.next[this.#previous[event] ?? this.end] = event;
    this.#previous[this.next[event] ?? this.end] = event;
  }
}
