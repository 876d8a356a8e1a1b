import type { NodeView } from "../observation.js";
import type { CommittedLog } from "./committed-log.js";
import { violated } from "./violation.js";

/**
 * READ: a linearizable read reflects everything committed on any node when it began. Checked where reads are
 * confirmed, since clients rarely expose a stale read: they would have to ask for exactly the path that
 * changed.
 *
 * This holds for every commit, acknowledged or not. The leader that confirms the read was answered by a
 * majority after it began, so no later leader can have committed earlier; the commits of previous leaders are
 * below the first entry of its own term, which is committed before it confirms anything; and it knows its own
 * commits.
 */
export class ReadFreshness {
  readonly #committed: CommittedLog;
  /** The cluster's commit index when each read began, keyed by node and request ID. */
  readonly #began = new Map<string, number>();
  confirmed = 0;

  constructor(committed: CommittedLog) {
    this.#committed = committed;
  }

  /** The last entry that a read beginning now must reflect. */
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
