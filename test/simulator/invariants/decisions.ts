import { nodeBounds } from "../../../server/src/node/bounds.ts";
import type { Knowledge } from "../cluster/knowledge.ts";
import { violated } from "./violation.ts";

/** The timeouts that constrain decisions, in milliseconds on the deciding node's clock. */
export interface DecisionBounds {
  readonly electionTimeoutMs: number;
  readonly removeDeadAfterMs: number;
}

/** Tolerance for late ticks, and for times being rounded to ticks. */
const TICKS_MS = 60;

/**
 * DECISION: a node's automatic decisions follow from the information it had at the time. A leader removes
 * only voters that were silent for long enough. When low on disk space, it transfers leadership only to a
 * node that reported enough space. A follower campaigns only after an election timeout without contact, or
 * after losing its leader.
 */
export class Decisions {
  readonly #bounds: DecisionBounds;
  #judged = 0;
  /** Number of replacements checked. */
  replaced = 0;

  constructor(bounds: DecisionBounds) {
    this.#bounds = bounds;
  }

  /** Number of decisions checked. */
  get judged(): number {
    return this.#judged;
  }

  /** Checks a leader's automatic removal of a voter. */
  removes(id: number, knowledge: Knowledge, nowMs: number): void {
    this.#judged += 1;
    const silentMs = knowledge.silentForMs(id, nowMs);
    if (silentMs + TICKS_MS >= this.#bounds.removeDeadAfterMs) return;
    violated("DECISION", `a leader removes a voter that answered ${silentMs} ms ago`, { id, silentMs });
  }

  /** Checks a leader's replacement of a member. REPLACE: no node may still have that member's data. */
  replaces(id: number, hasData: boolean, knowledge: Knowledge, nowMs: number): void {
    this.#judged += 1;
    this.replaced += 1;
    if (hasData) violated("REPLACE", "a leader replaces a member that still has its data", { id });
    const silentMs = knowledge.silentForMs(id, nowMs);
    if (silentMs + TICKS_MS >= nodeBounds.steadyMs) return;
    violated("DECISION", `a leader replaces a member that responded ${silentMs} ms ago`, { id, silentMs });
  }

  /** Checks a leadership transfer caused by low disk space. */
  transfersForSpace(id: number, knowledge: Knowledge): void {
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
