import { violated } from "../invariants/violation.ts";
import type { RaftView } from "./raft-view.ts";
import type { SimulatedNode } from "./simulated-node.ts";

/**
 * The SPARE invariant: a dead voter is removed automatically only if the number of voters is even, so that
 * fault tolerance does not decrease.
 */
export class RemovalCheck {
  /** Log index of the newest configuration that a leader has committed. */
  #index = 0;
  #voters: readonly number[] = [];

  /** Called after each step of a node. A node that was removed automatically is not restarted. */
  stepped(view: RaftView, nodes: Iterable<SimulatedNode>): void {
    const { role, configurationIndex, commitIndex } = view;
    if (role !== "leader" || configurationIndex <= this.#index || configurationIndex > commitIndex) return;
    const before = this.#voters;
    const { voters, learners } = view.configuration();
    this.#index = configurationIndex;
    this.#voters = voters;
    for (const node of nodes) {
      const { id, name, leaving } = node;
      if (id === undefined || leaving || !before.includes(id)) continue;
      if (voters.includes(id) || learners.includes(id)) continue;
      node.leaving = true;
      node.retired = true;
      if (before.length % 2 === 0) continue;
      violated(
        "SPARE",
        `${name} was removed by itself from ${before.length} voters, which bear less without it`,
      );
    }
  }
}
