import type { Machine } from "../models/model.ts";
import type { Span } from "./event-list.ts";
import { Race } from "./race.ts";
import type { LongestPrefix, Search, SearchStatus } from "./search.ts";
import type { Sweeps } from "./sweeps.ts";

/**
 * Decides one partition. If the searches find no order, it tests the groups of states that they relied on,
 * and begins again without the groups if they do not hold.
 */
export class CombinedSearch {
  readonly #machine: Machine;
  readonly #spans: readonly Span[];
  #race: Race;
  #winner: Search | Sweeps | undefined;

  constructor(machine: Machine, spans: readonly Span[]) {
    this.#machine = machine;
    this.#spans = spans;
    this.#race = new Race(machine, spans);
  }

  /** The memory in use, in 32-bit words. */
  get memoryWords(): number {
    return this.#race.memoryWords;
  }

  /** The number of operations with a known outcome in the longest valid order so far. */
  get explained(): number {
    return this.#race.explained;
  }

  /** The longest partial linearization of an illegal partition. */
  get longest(): LongestPrefix | undefined {
    return this.#winner?.longest;
  }

  /** Like {@link Search.advance}. */
  advance(steps: number, wordsMax: number): SearchStatus {
    this.#winner ??= this.#race.advance(steps, wordsMax);
    if (this.#winner === undefined) return "open";
    if (this.#winner.status === "linearizable") return "linearizable";
    const outcome = this.#machine.groups?.test(steps) ?? "held";
    if (outcome !== "dissolved") return outcome === "held" ? "illegal" : "open";
    this.#race = new Race(this.#machine, this.#spans);
    this.#winner = undefined;
    return this.advance(steps, wordsMax);
  }
}
