import { bounds } from "../../bounds.js";
import type { RaftStatus } from "../../raft/index.js";

type Progress = Pick<RaftStatus, "role" | "commitIndex" | "appliedIndex">;

interface Held {
  /** The commit index when it arrived. */
  readonly index: number;
  readonly bytes: number;
  readonly propose: () => void;
}

/** Whether a node applies entries more slowly than they are committed. */
export function hasBacklog({ commitIndex, appliedIndex }: Progress): boolean {
  return commitIndex - appliedIndex > bounds.applyBacklogEntries;
}

/**
 * Backpressure on the proposals that followers forward. A follower starts more writes as soon as it has
 * applied the earlier ones, so a slower leader would fall ever further behind, and keepalives wait for the
 * leader's state.
 *
 * Invariant: proposals keep their order, and each waits only for entries that were committed before it
 * arrived. To its sender, that is a network delay.
 */
export class HeldProposals {
  readonly #progress: () => Progress;
  readonly #held: Held[] = [];
  #bytes = 0;

  constructor(progress: () => Progress) {
    this.#progress = progress;
  }

  /** Calls `propose` now, or once this node has worked off its present backlog. */
  add(bytes: number, propose: () => void): void {
    this.#held.push({ index: this.#progress().commitIndex, bytes, propose });
    this.#bytes += bytes;
    this.release();
  }

  /** Proposes what need not wait any longer. Returns whether there was anything. */
  release(): boolean {
    const before = this.#held.length;
    for (let [first] = this.#held; first !== undefined; [first] = this.#held) {
      const progress = { ...this.#progress(), commitIndex: first.index };
      // Followers of older versions do not limit their writes.
      const isFull = this.#bytes > bounds.uncommittedBytesMax;
      if (progress.role === "leader" && hasBacklog(progress) && !isFull) break;
      this.#held.shift();
      this.#bytes -= first.bytes;
      first.propose();
    }
    return this.#held.length < before;
  }
}
