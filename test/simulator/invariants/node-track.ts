import type { Role } from "../../../server/src/raft/index.ts";
import type { StateMachine } from "../../../server/src/state-machine/index.ts";
import type { Membership, NodeView } from "../observation.ts";

/** The last observed state of a node's current process. */
export class NodeTrack {
  readonly id: number;
  boot: number;
  /** Whether the node's process is running. */
  up = true;
  role: Role = "follower";
  term: number;
  vote: number;
  commitIndex: number;
  /** The applied index according to Raft. */
  appliedIndex: number;
  lastIndex: number;
  configuration: Membership;
  /** The applied index of the state machine; a crash resets it to that of the state on disk. */
  machineIndex: number;
  /** The highest `machineIndex` across all restarts. */
  machineIndexMax: number;
  /** The node's state machine, once the current process has applied an entry. */
  machine: StateMachine | undefined;

  /**
   * Tracks a node from its first start. Every process starts as a follower, so a node that leads after its
   * first step was elected in that step.
   */
  constructor(node: NodeView) {
    this.id = node.id;
    this.boot = node.boot;
    this.term = node.term;
    this.vote = node.vote;
    this.commitIndex = node.commitIndex;
    this.appliedIndex = node.appliedIndex;
    this.lastIndex = node.lastIndex;
    this.configuration = node.configuration();
    this.machineIndex = node.appliedIndex;
    this.machineIndexMax = node.appliedIndex;
  }

  /** Resets the tracked state after a restart. */
  restarted(node: NodeView): void {
    this.boot = node.boot;
    this.up = true;
    this.machine = undefined;
    this.machineIndex = node.appliedIndex;
    this.machineIndexMax = Math.max(this.machineIndexMax, node.appliedIndex);
    this.update(node);
    this.role = "follower";
  }

  /**
   * Returns whether the node's tracked state is unchanged. Most steps change nothing that an invariant
   * depends on.
   */
  same(node: NodeView): boolean {
    return (
      this.commitIndex === node.commitIndex &&
      this.lastIndex === node.lastIndex &&
      this.appliedIndex === node.appliedIndex &&
      this.term === node.term &&
      this.role === node.role &&
      this.vote === node.vote
    );
  }

  update(node: NodeView): void {
    this.role = node.role;
    this.term = node.term;
    this.vote = node.vote;
    this.commitIndex = node.commitIndex;
    this.appliedIndex = node.appliedIndex;
    this.lastIndex = node.lastIndex;
    this.configuration = node.configuration();
  }
}
