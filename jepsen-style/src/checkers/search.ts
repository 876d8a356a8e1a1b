import { ILLEGAL, type Machine } from "../models/model.ts";
import { type Configuration, ConfigurationCache, operationHash } from "./configuration-cache.ts";
import { EventList, type Span } from "./event-list.ts";

/** The status of a search; `open` means that it needs more steps. */
export type SearchStatus = "open" | "linearizable" | "illegal";

/** The longest partial linearization that a search found. */
export interface LongestPrefix {
  /** The operations in linearization order. */
  readonly order: readonly number[];
  /** The number of operations in `order` whose outcome is known. */
  readonly definite: number;
  /**
   * The operation with a known outcome that cannot follow `order`. Its result is impossible in the resulting
   * state, and also after any other operation that could precede it.
   */
  readonly blocked: number;
}

/**
 * When a search tries the operations with an unknown outcome: after the others, or among them in the order of
 * invocation. `prompt` is like `invocation`, but assumes that an operation has no effect once its caller has
 * given up. That is usually true and leaves few choices, but the failure of such a search proves nothing.
 */
export const SEARCH_ORDERS = ["unknown-last", "invocation", "prompt"] as const;

type SearchOrder = (typeof SEARCH_ORDERS)[number];

const NONE = -1;

/**
 * Wing and Gong's search with Lowe's cache, over one partition.
 *
 * A configuration is the set of operations linearized so far with the state they led to. The candidates for
 * the next place are the operations invoked before the first completion still in the list (the window).
 * Besides the cache on configurations, five rules keep the search small. Each keeps this true: if a
 * configuration can be completed, then some completion that uses the fewest indeterminate operations begins
 * with a candidate that the rules allow.
 *
 * 1. A definite read-only operation that is legal now, and leaves the state as it is, is taken now. It is in
 *    the window, so nothing has to come before it, and moving it to the front of a completion leaves the rest
 *    legal.
 * 2. An indeterminate operation that does not change the state is not taken: a completion without it uses
 *    fewer.
 * 3. An indeterminate operation i, from state s to s', is taken only if the window has another operation o
 *    that is legal in s' and does not lead from s to the same state as from s'. In a completion that begins
 *    with i, let o be what follows; i completes nothing, so o is in the window. If o led to the same state
 *    without i, or nothing followed, i could be left out, and a completion with fewer would exist.
 * 4. Of indeterminate operations that act alike, only the one invoked first is taken: it is available
 *    wherever a later one is, so in a completion the two can change places.
 * 5. The unobserved state is left only by operations that have another effect in it ("resets"); until then an
 *    operation illegal in it ("demanding") stays illegal. So when a demanding operation completes before any
 *    reset was invoked, the configuration has no completion.
 */
export class Search {
  readonly #machine: Machine;
  readonly #order: SearchOrder;
  readonly #spans: readonly Span[];
  readonly #events: EventList;
  readonly #cache = new ConfigurationCache();
  /**
   * The linearized operations in order. Values below `definite` are definite operations; the others are
   * indeterminate.
   */
  readonly #stackOps: Int32Array;
  /** The state before each operation in `#stackOps`. */
  readonly #stackStates: Int32Array;
  /** For each operation in `#stackOps`, the cursor of the other kind of operation when it was taken. */
  readonly #stackCursors: Int32Array;
  #depth = 0;
  #state: number;
  #definiteDone = 0;
  #hash = 0;
  readonly #definiteBits: Uint32Array;
  readonly #indeterminateBits: Uint32Array;
  /** For each indeterminate operation, the previously invoked one with the same effect, or NONE. */
  readonly #classPredecessor: Int32Array;
  /** The event of the list to try next. */
  #cursor: number;
  /** The indeterminate operation to try next. */
  #indeterminateCursor = 0;
  #status: SearchStatus = "open";
  #longest: LongestPrefix | undefined;
  readonly #longestOrder: number[] = [];
  /** The number of stack entries that are unchanged since the longest order was recorded. */
  #recordedDepth = 0;
  #work = 0;

  constructor(machine: Machine, spans: readonly Span[], order: SearchOrder = "unknown-last") {
    this.#order = order;
    this.#machine = machine;
    this.#spans = spans;
    this.#events = new EventList(order === "prompt" ? spans.map(untilAbandoned) : spans);
    const { definite, indeterminate } = this.#events;
    this.#stackOps = new Int32Array(definite + indeterminate);
    this.#stackStates = new Int32Array(definite + indeterminate);
    this.#stackCursors = new Int32Array(definite + indeterminate);
    this.#definiteBits = new Uint32Array(Math.ceil(definite / 32));
    this.#indeterminateBits = new Uint32Array(Math.ceil(indeterminate / 32));
    this.#state = machine.initial;
    this.#classPredecessor = new Int32Array(indeterminate).fill(NONE);
    const lastOfClass = new Map<number, number>();
    for (let n = 0; n < indeterminate; n++) {
      const name = machine.classOf(this.#events.indeterminateOps[n] ?? 0);
      this.#classPredecessor[n] = lastOfClass.get(name) ?? NONE;
      lastOfClass.set(name, n);
    }
    this.#absorbReads();
    this.#cursor = this.#events.first;
    if (this.#definiteDone === definite) this.#status = "linearizable";
  }

  /** The current status of the search. */
  get status(): SearchStatus {
    return this.#status;
  }

  /** How much memory the cache takes, in 32-bit words. */
  get memoryWords(): number {
    return this.#cache.words;
  }

  /** The number of candidates tried so far, including those that rule 3 looked at. */
  get work(): number {
    return this.#work;
  }

  /** The number of operations with a known outcome in the longest order so far. */
  get explained(): number {
    return Math.max(this.#definiteDone, this.#longest?.definite ?? 0);
  }

  /** The longest partial linearization so far. Undefined until the search first backtracks. */
  get longest(): LongestPrefix | undefined {
    return this.#longest;
  }

  /**
   * Tries up to `steps` more candidates, but stops once it and the model's states take more memory than
   * `wordsMax`, in 32-bit words.
   */
  advance(steps: number, wordsMax = Number.POSITIVE_INFINITY): SearchStatus {
    const workMax = this.#work + steps;
    while (this.#work < workMax && this.#status === "open") {
      if (this.#cache.words + this.#machine.memoryWords() > wordsMax) break;
      this.#lookAtCandidate();
      this.#work += 1;
    }
    return this.#status;
  }

  #lookAtCandidate(): void {
    const { definite, indeterminate, end, next } = this.#events;
    const cursor = this.#cursor;
    const n = this.#indeterminateCursor;
    const isDue = cursor >= definite || this.#order === "invocation";
    if (isDue && n < indeterminate && this.#events.invokedBeforeEvent(n, cursor)) {
      this.#lookAtIndeterminate(n);
    } else if (cursor < definite) {
      const after = this.#machine.step(this.#state, this.#opOf(cursor));
      const isUseless = after === ILLEGAL || (after === this.#state && this.#isOptional(cursor));
      if (isUseless) this.#cursor = next[cursor] ?? end;
      else this.#take(cursor, after);
    } else if (this.#isOptional(cursor - definite)) {
      // The last choice is that the operation had no effect.
      this.#take(cursor - definite, this.#state);
    } else {
      this.#backtrack(cursor - definite);
    }
  }

  #lookAtIndeterminate(n: number): void {
    const { definite } = this.#events;
    this.#indeterminateCursor = n + 1;
    const before = this.#classPredecessor[n] ?? NONE;
    if (this.#isTaken(n) || (before !== NONE && !this.#isTaken(before))) return;
    const after = this.#machine.step(this.#state, this.#opOf(definite + n));
    if (after === ILLEGAL || after === this.#state || !this.#enables(n, after)) return;
    this.#take(definite + n, after);
  }

  /** Rule 3: whether some other operation of the window distinguishes `after` from the present state. */
  #enables(n: number, after: number): boolean {
    const completion = this.#firstCompletion();
    const { definite, indeterminate, next, end } = this.#events;
    const differs = (op: number): boolean => {
      const then = this.#machine.step(after, op);
      return then !== ILLEGAL && then !== this.#machine.step(this.#state, op);
    };
    for (let event = this.#events.first; event !== completion; event = next[event] ?? end) {
      if (differs(this.#opOf(event))) return true;
    }
    for (let other = 0; other < indeterminate; other++) {
      if (!this.#events.invokedBeforeEvent(other, completion)) break;
      this.#work += 1;
      if (other !== n && !this.#isTaken(other) && differs(this.#opOf(definite + other))) return true;
    }
    return false;
  }

  /**
   * Linearizes a candidate, followed by any read-only operations that rule 1 forces. Continues from the
   * resulting configuration unless it was already visited.
   */
  #take(candidate: number, after: number): void {
    this.#push(candidate, after);
    this.#absorbReads();
    if (this.#definiteDone === this.#events.definite) {
      this.#status = "linearizable";
      return;
    }
    const doomed = this.#state === this.#machine.unobserved ? this.#findDoomed() : NONE;
    if (doomed !== NONE || !this.#cache.add(this.#configuration())) {
      this.#backtrack(doomed === NONE ? this.#firstCompletion() - this.#events.definite : doomed);
    } else {
      this.#cursor = this.#events.first;
      this.#indeterminateCursor = 0;
    }
  }

  #absorbReads(): void {
    const { definite, next, end } = this.#events;
    let event = this.#events.first;
    while (event < definite) {
      const following = next[event] ?? end;
      const op = this.#opOf(event);
      if (this.#machine.readOnly(op) && this.#machine.step(this.#state, op) === this.#state) {
        this.#push(event, this.#state);
        // Skip the next event if it was the completion of the operation just linearized.
        event = following === definite + event ? (next[following] ?? end) : following;
      } else {
        event = following;
      }
    }
  }

  /**
   * Undoes the last choice and tries the next candidate. `blocked` is the operation that could not be
   * linearized.
   */
  #backtrack(blocked: number): void {
    if (this.#longest === undefined || this.#definiteDone > this.#longest.definite) this.#record(blocked);
    const { definite, end, next } = this.#events;
    while (this.#depth > 0) {
      const after = this.#state;
      const candidate = this.#pop();
      const otherCursor = this.#stackCursors[this.#depth] ?? 0;
      if (candidate >= definite) {
        this.#cursor = otherCursor;
        this.#indeterminateCursor = candidate - definite + 1;
        return;
      }
      // No choice is left after a read-only operation that rule 1 forced, or an optional one without effect.
      const wasLastChoice =
        after === this.#state &&
        (this.#machine.readOnly(this.#opOf(candidate)) || this.#isOptional(candidate));
      if (!wasLastChoice) {
        this.#cursor = next[candidate] ?? end;
        this.#indeterminateCursor = otherCursor;
        return;
      }
    }
    this.#status = "illegal";
  }

  #push(candidate: number, after: number): void {
    const { definite } = this.#events;
    this.#stackOps[this.#depth] = candidate;
    this.#stackStates[this.#depth] = this.#state;
    this.#stackCursors[this.#depth] = candidate < definite ? this.#indeterminateCursor : this.#cursor;
    this.#depth += 1;
    this.#state = after;
    if (candidate < definite) {
      this.#events.lift(candidate);
      this.#definiteDone += 1;
    }
    this.#flip(candidate);
  }

  #pop(): number {
    this.#depth -= 1;
    this.#recordedDepth = Math.min(this.#recordedDepth, this.#depth);
    const candidate = this.#stackOps[this.#depth] ?? 0;
    this.#state = this.#stackStates[this.#depth] ?? 0;
    if (candidate < this.#events.definite) {
      this.#events.unlift(candidate);
      this.#definiteDone -= 1;
    }
    this.#flip(candidate);
    return candidate;
  }

  #flip(candidate: number): void {
    this.#hash ^= operationHash(candidate);
    const { definite } = this.#events;
    const bits = candidate < definite ? this.#definiteBits : this.#indeterminateBits;
    const bit = candidate < definite ? candidate : candidate - definite;
    bits[bit >>> 5] = (bits[bit >>> 5] ?? 0) ^ (1 << (bit & 31));
  }

  /**
   * Rule 5: in the unobserved state, the demanding operation that completes before any reset was invoked, or
   * NONE.
   */
  #findDoomed(): number {
    const { definite, indeterminate, next, end } = this.#events;
    const unobserved = this.#machine.unobserved;
    let event = this.#events.first;
    for (; event !== end; event = next[event] ?? end) {
      const n = event < definite ? event : event - definite;
      const after = this.#machine.step(unobserved, this.#opOf(n));
      if (event < definite && after !== ILLEGAL && after !== unobserved) return NONE;
      if (event >= definite && after === ILLEGAL && !this.#isOptional(n)) break;
    }
    if (event === end) return NONE;
    for (let n = 0; n < indeterminate; n++) {
      if (!this.#events.invokedBeforeEvent(n, event)) break;
      if (this.#isTaken(n)) continue;
      const after = this.#machine.step(unobserved, this.#opOf(definite + n));
      if (after !== ILLEGAL && after !== unobserved) return NONE;
    }
    return event - definite;
  }

  #configuration(): Configuration {
    const { definite, first, invokedBefore } = this.#events;
    // Everything before the first invocation still in the list is linearized, and nothing invoked after the
    // first completion still in the list is.
    const invoked = invokedBefore[this.#firstCompletion() - definite] ?? definite;
    return {
      state: this.#machine.groups?.of(this.#state) ?? this.#state,
      hash: this.#hash,
      definite: this.#definiteBits,
      firstWord: first >>> 5,
      endWord: (invoked + 31) >>> 5,
      indeterminate: this.#indeterminateBits,
    };
  }

  #record(blocked: number): void {
    const order = this.#longestOrder;
    for (let at = this.#recordedDepth; at < this.#depth; at++)
      order[at] = this.#opOf(this.#stackOps[at] ?? 0);
    order.length = this.#depth;
    this.#recordedDepth = this.#depth;
    this.#longest = { order, definite: this.#definiteDone, blocked: this.#opOf(blocked) };
  }

  #firstCompletion(): number {
    const { definite, end, next } = this.#events;
    let event = this.#events.first;
    while (event < definite) event = next[event] ?? end;
    return event;
  }

  /** Whether definite operation `n` is in fact one whose caller gave up. */
  #isOptional(n: number): boolean {
    return this.#order === "prompt" && this.#spans[this.#opOf(n)]?.completedAt === undefined;
  }

  #isTaken(n: number): boolean {
    return ((this.#indeterminateBits[n >>> 5] ?? 0) & (1 << (n & 31))) !== 0;
  }

  #opOf(candidate: number): number {
    const { definite, definiteOps, indeterminateOps } = this.#events;
    return (candidate < definite ? definiteOps[candidate] : indeterminateOps[candidate - definite]) ?? 0;
  }
}

function untilAbandoned({ invokedAt, completedAt, abandonedAt }: Span): Span {
  return { invokedAt, completedAt: completedAt ?? abandonedAt };
}
