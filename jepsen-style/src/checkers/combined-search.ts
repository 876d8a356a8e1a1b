import type { Machine } from "../models/model.js";
import type { Span } from "./event-list.js";
import { type LongestPrefix, Search, type SearchStatus } from "./search.js";
import { Sweeps } from "./sweeps.js";

/** Work per operation that the depth-first search may do alone. It decides most histories with less. */
const HEAD_START_WORK = 32;

/** Candidates that the depth-first search tries before the sweeps catch up. */
const SLICE_STEPS = 256;

/**
 * The memory, in 32-bit words (64 MiB), above which the depth-first search waits for the sweeps. It would
 * otherwise reach the memory limit in a long history that they can decide.
 */
const SEARCH_WORDS_MAX = 2 ** 24;

/**
 * A larger search continues alone while it advances steadily, since the sweeps would start from the first
 * operation. It has stalled if this much work has explained no further operation.
 */
const STALLED_WORK = 2 ** 18;
/** It stops at half of the default memory limit even so, which leaves the rest to the sweeps. */
const ADVANCING_WORDS_MAX = 2 ** 26;

/**
 * Decides one partition. The depth-first search is best at many concurrent operations, but tries every subset
 * of the operations with an unknown outcome. If there are any, it therefore shares its time with the sweeps.
 */
export class CombinedSearch {
  readonly #machine: Machine;
  readonly #spans: readonly Span[];
  #search: Search;
  #inOrder: Search | undefined;
  /** The search that found no order, while the groups of states that it relied on are tested. */
  #failed: Search | Sweeps | undefined;
  readonly #hasUnknown: boolean;
  #sweeps: Sweeps | undefined;
  #lastProgress = { explained: 0, work: 0 };

  constructor(machine: Machine, spans: readonly Span[]) {
    this.#machine = machine;
    this.#spans = spans;
    this.#search = new Search(machine, spans);
    this.#hasUnknown = spans.some(({ completedAt }) => completedAt === undefined);
  }

  /** The memory in use, in 32-bit words. */
  get memoryWords(): number {
    const others = (this.#inOrder?.memoryWords ?? 0) + (this.#sweeps?.memoryWords ?? 0);
    return this.#machine.memoryWords() + this.#search.memoryWords + others;
  }

  /** The number of operations with a known outcome in the longest valid order so far. */
  get explained(): number {
    return Math.max(this.#search.explained, this.#inOrder?.explained ?? 0, this.#sweeps?.explained ?? 0);
  }

  /** The longest partial linearization of an illegal partition. */
  get longest(): LongestPrefix | undefined {
    return this.#failed?.longest;
  }

  /** Like {@link Search.advance}. The work of the other searches comes on top of `steps`. */
  advance(steps: number, wordsMax: number): SearchStatus {
    const decider = this.#failed ?? this.#race(steps, wordsMax);
    if (decider?.status !== "illegal") return decider === undefined ? "open" : "linearizable";
    this.#failed = decider;
    const outcome = this.#machine.groups?.test(steps) ?? "held";
    if (outcome !== "dissolved") return outcome === "held" ? "illegal" : "open";
    this.#restart();
    return this.advance(steps, wordsMax);
  }

  /** Returns the search that reached a verdict, if any did. */
  #race(steps: number, wordsMax: number): Search | Sweeps | undefined {
    const search = this.#search;
    if (!this.#hasUnknown) return search.advance(steps, wordsMax) === "open" ? undefined : search;
    for (let left = steps; left > 0 && this.memoryWords <= wordsMax; left -= SLICE_STEPS) {
      const slice = Math.min(left, SLICE_STEPS);
      const before = search.work;
      const words = search.memoryWords + this.#machine.memoryWords();
      const isLarge = words > (this.#isAdvancing() ? ADVANCING_WORDS_MAX : SEARCH_WORDS_MAX);
      const waits = isLarge && this.#sweeps?.status === "open";
      if (!waits && search.advance(slice, wordsMax) !== "open") break;
      if (!isLarge && search.work < HEAD_START_WORK * this.#spans.length) continue;
      const share = Math.max(slice, search.work - before);
      this.#inOrder ??= new Search(this.#machine, this.#spans, "invocation");
      const goal = this.#inOrder.work + share;
      while (!waits && this.#inOrder.work < goal && this.memoryWords <= wordsMax)
        if (this.#inOrder.advance(16, wordsMax) !== "open") return this.#inOrder;
      this.#sweeps ??= new Sweeps(this.#machine, this.#spans);
      this.#sweeps.advanceTo(this.#sweeps.work + share);
      const { status } = this.#sweeps;
      if (status === "linearizable" || status === "illegal") return this.#sweeps;
    }
    return search.status === "open" ? undefined : search;
  }

  #restart(): void {
    this.#search = new Search(this.#machine, this.#spans);
    this.#inOrder = undefined;
    this.#sweeps = undefined;
    this.#failed = undefined;
    this.#lastProgress = { explained: 0, work: 0 };
  }

  #isAdvancing(): boolean {
    const { explained, work } = this.#search;
    if (explained > this.#lastProgress.explained) this.#lastProgress = { explained, work };
    return work < HEAD_START_WORK * explained && work - this.#lastProgress.work < STALLED_WORK;
  }
}
