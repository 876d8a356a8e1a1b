import type { NodeView } from "../observation.ts";
import type { CommittedLog } from "./committed-log.ts";
import { violated } from "./violation.ts";

/**
 * READ: a linearizable read reflects every entry that was committed on any node when the read began. This is
 * checked when the leader confirms the read, because a client would notice a stale read only if it read
 * exactly the path that changed.
 *
 * The invariant covers unacknowledged commits too. A majority responded to the confirming leader after the
 * read began, so no later leader can have committed anything before then. Earlier leaders' commits precede
 * the first entry of this leader's term, which it commits before confirming any read. Finally, the leader
 * knows its own commits.
 */
export class ReadFreshness {
  readonly #committed: CommittedLog;
  /** The cluster's commit index when each read began, keyed by node and request ID. */
  readonly #began = new Map<string, number>();
  confirmed = 0;

  constructor(committed: CommittedLog) {
    this.#committed = committed;
  }

  /** Index of the last entry that a read starting now must reflect. */
  get floor(): number {
    return this.#committed.index;
  }

  /**
   * Records a read index request. If a context were reused, the response would be that of the first request.
   */
  began(nodeId: number, context: number): void {
    this.#began.set(`${nodeId} ${context}`, this.floor);
  }

  /** Checks the read index that a leader confirms to a node. */
  confirms(leaderId: number, nodeId: number, context: number, index: number): void {
    this.confirmed += 1;
    const floor = this.#began.get(`${nodeId} ${context}`) ?? 0;
    if (index >= floor) return;
    violated("READ", `node ${leaderId} confirms a read at ${index} that began when ${floor} was committed`, {
      leader: leaderId,
      node: nodeId,
      context,
      index,
      committed: floor,
    });
  }

  /** Checks that a node serving a read has applied `floor`, the commit index when the read began. */
  served(node: NodeView, floor: number): void {
    if (node.appliedIndex >= floor) return;
    violated(
      "READ",
      `node ${node.id} serves a read at ${node.appliedIndex} that began when ${floor} was committed`,
      {
        node: node.id,
        applied: node.appliedIndex,
        committed: floor,
      },
    );
  }
}
