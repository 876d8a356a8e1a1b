import { replaceAdvice } from "../storage/identity/member-advice.ts";

/**
 * Thrown when this node's state differs from that of other nodes at the same index. The node must stop
 * serving.
 */
export class StateDivergence extends Error {
  override readonly name = "StateDivergence";
  /** Whether a majority of the voters has the other state, so that this node's data are known to be wrong. */
  readonly certain: boolean;

  constructor(index: number, own: string, other: string, certain: boolean) {
    super(
      `the state of this node at index ${index} has hash ${own}, ${
        certain ? "a majority of the voters" : "the leader"
      } has ${other}: ${
        certain
          ? `its memory or disk is damaged, or it hit a bug. To repair it, ${replaceAdvice()}`
          : "it is not yet known which one is correct. Start enough nodes to form a majority; the node with the wrong state then stops"
      }; see \`quorate runbook damaged-data-directory\``,
    );
    this.certain = certain;
  }
}
