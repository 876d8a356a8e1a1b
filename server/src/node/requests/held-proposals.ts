import type { Raft } from "../../raft/index.ts";
import { nodeBounds } from "../bounds.ts";

type Progress = Pick<Raft, "isLeader" | "applicableIndex" | "appliedIndex">;

interface Held {
  /** Raft's `applicableIndex` when the proposal arrived. The proposal waits until this index is applied. */
  readonly index: number;
  readonly bytes: number;
  readonly propose: () => void;
}

/** Whether a node applies entries more slowly than they are committed. */
export function hasBacklog({ applicableIndex, appliedIndex }: Omit<Progress, "isLeader">): boolean {
  return applicableIndex - appliedIndex > nodeBounds.applyBacklogEntries;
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
  readonly #progress: Progress;
  readonly #held: Held[] = [];
  #bytes = 0;

  constructor(progress: Progress) {
    this.#progress = progress;
  }

  /** Calls `propose` now, or once this node has worked off its present backlog. */
  add(bytes: number, propose: () => void): void {
    this.#held.push({ index: this.#progress.applicableIndex, bytes, propose });
    this.#bytes += bytes;
    this.release();
  }

  /**
   * Submits the proposals whose backlog is applied, the oldest ones while too many bytes are held, and all of
   * them if this node is not the leader. Returns whether there were any.
   */
  release(): boolean {
    const before = this.#held.length;
    for (let [first] = this.#held; first !== undefined; [first] = this.#held) {
      const { isLeader, appliedIndex } = this.#progress;
      const isFull = this.#bytes > nodeBounds.uncommittedBytesMax;
      if (isLeader && hasBacklog({ applicableIndex: first.index, appliedIndex }) && !isFull) break;
      this.#held.shift();
      this.#bytes -= first.bytes;
      first.propose();
    }
    return this.#held.length < before;
  }
}
