import { bounds } from "../../../server/src/bounds.js";
import type { Knowledge } from "../cluster/knowledge.js";
import { violated } from "./violation.js";

/** What decisions are bound to, in milliseconds of the clock of whoever decides. */
export interface DecisionBounds {
  readonly electionTimeoutMs: number;
  readonly removeDeadAfterMs: number;
}

/** Ticks come late, and times are rounded to them. */
const TICKS_MS = 60;

/**
 * DECISION: what a node decides by itself follows from what it knew at that moment. A leader removes only
 * voters that were silent for long enough, and hands over for want of room only to one that said that it has
 * room. A follower stands for election only when it has heard nothing from its leader for an election
 * timeout, or has lost it.
 */
export class Decisions {
  readonly #bounds: DecisionBounds;
  #judged = 0;
  /** How many replacements were judged. */
  replaced = 0;

  constructor(bounds: DecisionBounds) {
    this.#bounds = bounds;
  }

  /** How many decisions were judged. */
  get judged(): number {
    return this.#judged;
  }

  /** A leader removes a voter that nobody asked it to remove. */
  removes(id: number, knowledge: Knowledge, nowMs: number): void {
    this.#judged += 1;
    const silentMs = knowledge.silentForMs(id, nowMs);
    if (silentMs + TICKS_MS >= this.#bounds.removeDeadAfterMs) return;
    violated("DECISION", `a leader removes a voter that answered ${silentMs} ms ago`, { id, silentMs });
  }

  /** A leader replaces a member. REPLACE: no node has that member's data. */
  replaces(id: number, hasData: boolean, knowledge: Knowledge, nowMs: number): void {
    this.#judged += 1;
    this.replaced += 1;
    if (hasData) violated("REPLACE", "a leader replaces a member that still has its data", { id });
    const silentMs = knowledge.silentForMs(id, nowMs);
    if (silentMs + TICKS_MS >= bounds.steadyMs) return;
    violated("DECISION", `a leader replaces a member that responded ${silentMs} ms ago`, { id, silentMs });
  }

  /** A leader without room hands over. */
  makesWay(id: number, knowledge: Knowledge): void {
    this.#judged += 1;
    const isLow = knowledge.isLow(id);
    if (isLow === false) return;
    violated("DECISION", "a leader without room hands over to a node that has none either", { id, isLow });
  }

  campaigns(knowledge: Knowledge, nowMs: number): void {
    const { leaderHeardMs } = knowledge;
    if (leaderHeardMs === undefined) return;
    this.#judged += 1;
    const silentMs = nowMs - leaderHeardMs;
    if (silentMs + TICKS_MS >= this.#bounds.electionTimeoutMs) return;
    violated("DECISION", `a node campaigns ${silentMs} ms after it heard from its leader`, { silentMs });
  }
}
