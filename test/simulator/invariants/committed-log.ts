import type { NodeView } from "../observation.ts";
import { violated } from "./violation.ts";

/** The highest log position committed during one term. */
export interface CommittedIn {
  /** The term of the leader that committed the entry. */
  readonly committerTerm: number;
  /** Index and term of the last committed entry. */
  index: number;
  term: number;
}

/**
 * The prefix of the log that some node knows to be committed, and which therefore must never change. Part of
 * SMS: no two nodes consider different entries committed at the same index.
 */
export class CommittedLog {
  // Term of each entry by index; the position before the first has term 0.
  readonly #terms: number[] = [0];
  readonly #byCommitter: CommittedIn[] = [];

  /** Index of the last entry known to be committed. */
  get index(): number {
    return this.#terms.length - 1;
  }

  /** Returns the term of a committed entry, or undefined if `index` is not committed. */
  termOf(index: number): number | undefined {
    return this.#terms[index];
  }

  /** Returns the highest position committed in any term before `term`, or undefined if there is none. */
  before(term: number): CommittedIn | undefined {
    let furthest: CommittedIn | undefined;
    for (const each of this.#byCommitter) {
      if (each.committerTerm < term && each.index > (furthest?.index ?? 0)) furthest = each;
    }
    return furthest;
  }

  /**
   * Records that a node's commit index advanced from `from`. Returns whether it is now the highest of any
   * node.
   */
  advance(node: NodeView, from: number): boolean {
    const known = this.index;
    for (let index = Math.max(from + 1, node.firstIndex); index <= node.commitIndex; index += 1) {
      const term = node.termAt(index);
      if (term === undefined) {
        violated("SMS", `node ${node.id} takes entry ${index} for committed and does not have it`, {
          node: node.id,
          index,
          lastIndex: node.lastIndex,
        });
      }
      const committed = this.#terms[index];
      if (committed === undefined) {
        if (index !== this.index + 1) this.#unknownGap(node, index);
        this.#terms.push(term);
      } else if (committed !== term) {
        violated("SMS", `entry ${index} is committed with term ${committed} and with term ${term}`, {
          index,
          node: node.id,
          terms: [committed, term],
        });
      }
    }
    if (this.index === known) {
      if (node.commitIndex > known) this.#unknownGap(node, node.commitIndex);
      return false;
    }
    this.#note(node.term);
    return true;
  }

  #note(committerTerm: number): void {
    const index = this.index;
    const term = this.#terms[index] ?? 0;
    const last = this.#byCommitter.at(-1);
    if (last?.committerTerm === committerTerm) {
      last.index = index;
      last.term = term;
    } else {
      this.#byCommitter.push({ committerTerm, index, term });
    }
  }

  /**
   * Reports a log that starts after entries that no node has committed. Only committed entries may be
   * compacted away.
   */
  #unknownGap(node: NodeView, index: number): never {
    violated(
      "SMS",
      `node ${node.id} takes entry ${index} for committed, and nobody committed what is before it`,
      {
        node: node.id,
        index,
        committed: this.index,
        firstIndex: node.firstIndex,
      },
    );
  }
}
