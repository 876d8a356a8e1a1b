import type { Machine } from "../models/model.ts";
import type { Span } from "./event-list.ts";
import { Search } from "./search.ts";
import { Sweeps } from "./sweeps.ts";

/** Work per operation that a depth-first search may do alone. It decides most histories with less. */
const HEAD_START_WORK = 32;

/** Candidates that the depth-first search tries before the others catch up. */
const SLICE_STEPS = 256;

/**
 * The memory, in 32-bit words (64 MiB), above which the depth-first searches wait for the sweeps. They would
 * otherwise reach the memory limit in a long history that the sweeps can decide.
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
 * Shares the time among the searches of one partition. The depth-first search is best at many concurrent
 * operations, but tries every subset of the operations with an unknown outcome. If there are any, the prompt
 * search therefore goes first, and then all orders take turns with the sweeps.
 */
export class Race {
  readonly #machine: Machine;
  readonly #spans: readonly Span[];
  /** The number of operations with an unknown outcome. */
  readonly #unknown: number;
  /** Undefined once it has failed, or if no caller gave up. */
  #prompt: Search | undefined;
  #search: Search | undefined;
  #byInvocation: Search | undefined;
  #sweeps: Sweeps | undefined;
  #lastProgress = { explained: 0, work: 0 };

  constructor(machine: Machine, spans: readonly Span[]) {
    this.#machine = machine;
    this.#spans = spans;
    this.#unknown = spans.filter(({ completedAt }) => completedAt === undefined).length;
    if (spans.some(({ abandonedAt }) => abandonedAt !== undefined))
      this.#prompt = new Search(machine, spans, "prompt");
  }

  /** The memory of the searches and of the model's states, in 32-bit words. */
  get memoryWords(): number {
    return this.#depthFirstWords() + (this.#sweeps?.memoryWords ?? 0);
  }

  /** The number of operations with a known outcome in the longest valid order so far. */
  get explained(): number {
    // The prompt search counts operations with an unknown outcome too.
    const prompt = (this.#prompt?.explained ?? 0) - this.#unknown;
    return Math.max(
      prompt,
      ...[this.#search, this.#byInvocation, this.#sweeps].map((one) => one?.explained ?? 0),
    );
  }

  /**
   * Like {@link Search.advance}, but returns the search that reached a verdict, if any did. The work of all but
   * one search comes on top of `steps`.
   */
  advance(steps: number, wordsMax: number): Search | Sweeps | undefined {
    let winner: Search | Sweeps | undefined;
    for (let left = steps; left > 0 && !winner && this.memoryWords <= wordsMax; left -= SLICE_STEPS)
      winner = this.#takeTurns(Math.min(left, SLICE_STEPS), wordsMax);
    return winner;
  }

  #takeTurns(steps: number, wordsMax: number): Search | Sweeps | undefined {
    const headStart = HEAD_START_WORK * this.#spans.length;
    if (this.#prompt !== undefined && this.#prompt.work < headStart) {
      if (this.#depthFirstWords() <= ADVANCING_WORDS_MAX) return this.#advancePrompt(steps, wordsMax);
      this.#prompt = undefined;
    }
    this.#search ??= new Search(this.#machine, this.#spans);
    const search = this.#search;
    const before = search.work;
    const isLarge =
      this.#depthFirstWords() > (this.#isAdvancing(search) ? ADVANCING_WORDS_MAX : SEARCH_WORDS_MAX);
    const waits = isLarge && this.#sweeps?.status === "open";
    if (!waits && search.advance(steps, wordsMax) !== "open") return search;
    if (this.#unknown === 0 || (!isLarge && search.work < headStart)) return undefined;
    const work = Math.max(steps, search.work - before);
    this.#sweeps ??= new Sweeps(this.#machine, this.#spans);
    this.#sweeps.advanceTo(this.#sweeps.work + work);
    if (this.#sweeps.status === "linearizable" || this.#sweeps.status === "illegal") return this.#sweeps;
    if (waits) return undefined;
    // These two are quick if they succeed at all, so they share a turn.
    this.#byInvocation ??= new Search(this.#machine, this.#spans, "invocation");
    if (this.#byInvocation.advance(work / 2, wordsMax) !== "open") return this.#byInvocation;
    return this.#advancePrompt(work / 2, wordsMax);
  }

  #advancePrompt(work: number, wordsMax: number): Search | undefined {
    const status = this.#prompt?.advance(work, wordsMax);
    if (status === "illegal") this.#prompt = undefined;
    return status === "linearizable" ? this.#prompt : undefined;
  }

  #depthFirstWords(): number {
    const searches = [this.#prompt, this.#search, this.#byInvocation];
    return searches.reduce((sum, one) => sum + (one?.memoryWords ?? 0), this.#machine.memoryWords());
  }

  #isAdvancing({ explained, work }: Search): boolean {
    if (explained > this.#lastProgress.explained) this.#lastProgress = { explained, work };
    return work < HEAD_START_WORK * explained && work - this.#lastProgress.work < STALLED_WORK;
  }
}
