import type { NodeView } from "../observation.ts";
import { violated } from "./violation.ts";

/** A record of a node becoming leader. */
export interface Leadership {
  readonly nodeId: number;
  readonly sinceMs: number;
}

/** ES: a term has at most one leader (Raft paper, figure 3), which is elected only once. */
export class ElectionSafety {
  readonly #leaders = new Map<number, Leadership>();
  #lastElectionMs = 0;

  /** Number of leaders so far. */
  get count(): number {
    return this.#leaders.size;
  }

  /** Simulation time of the last election, or 0 if there has been none. */
  get lastElectionMs(): number {
    return this.#lastElectionMs;
  }

  /** Returns the leader of a term, if any. */
  leaderOf(term: number): Leadership | undefined {
    return this.#leaders.get(term);
  }

  /** Records that a node became the leader of its term. */
  elected({ id, term }: NodeView, trueMs: number): void {
    const other = this.#leaders.get(term);
    if (other !== undefined) {
      const who = other.nodeId === id ? "the same node, a second time" : `node ${id}`;
      violated("ES", `term ${term} is led by node ${other.nodeId} and by ${who}`, {
        term,
        leaders: [other.nodeId, id],
      });
    }
    this.#leaders.set(term, { nodeId: id, sinceMs: trueMs });
    this.#lastElectionMs = trueMs;
  }
}
