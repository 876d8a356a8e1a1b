import type { SimulatedCluster } from "../cluster/cluster.ts";
import type { SimulatedNode } from "../cluster/simulated-node.ts";
import type { Network } from "../network/network.ts";
import type { FaultKind } from "../run/fault-kinds.ts";
import type { SimulationOptions } from "../run/options.ts";
import type { Process } from "../world/process.ts";
import type { Random } from "../world/random.ts";
import type { World } from "../world/world.ts";
import type { OutageLog } from "./outage-log.ts";

/** The targets of fault injection. */
export interface Victims {
  readonly world: World;
  readonly network: Network;
  readonly cluster: SimulatedCluster;
  readonly options: SimulationOptions;
  readonly random: Random;
  readonly outageLog: OutageLog;
  /** Returns the processes of the running clients. */
  clients(): readonly Process[];
  killClient(process: Process): void;
  /** Performs administrative actions through the SDK. */
  readonly administration: Administration;
  /** The newest incarnation of `member` from which `node` accepted a message; 0 for none. */
  acceptedIncarnation(node: number, member: number): number;
}

/** Planned changes to the cluster, as opposed to faults. A boolean result says whether one was started. */
export interface Administration {
  readonly busy: boolean;
  transfer(): boolean;
  changeMembership(): boolean;
  /**
   * Changes a member's peer address and restarts it at the new one. Another member may be down during the
   * change.
   */
  move(): boolean;
  replaceLost(node: SimulatedNode): boolean;
  /**
   * Sends removal requests for `nodes` to the node `asked`, one for each idle administrator client. A node may
   * be listed twice. Returns the number of requests.
   */
  removeThrough(asked: SimulatedNode, nodes: readonly SimulatedNode[]): number;
  /** Allows requests to go to any node again. */
  askAnybody(): void;
}

/** The context passed to fault injectors, valid until all faults are healed. */
export interface Scene extends Victims {
  /** Calls `run` after a delay, unless all faults have been healed by then. */
  later(delayMs: number, label: string, run: () => void): void;
  /** Counts a scheduled fault when it occurs. */
  happened(kind: FaultKind): void;
}

export function pickSome<T>(items: readonly T[], random: Random): T | undefined {
  return items.length === 0 ? undefined : random.pick(items);
}

export function someLive({ cluster, random }: Victims): SimulatedNode | undefined {
  // Prefer the leader, whose failure has the greatest effect.
  const { leader } = cluster;
  return leader !== undefined && random.chance(0.4) ? leader : pickSome(cluster.live, random);
}

/**
 * Returns the nodes eligible for faults. Excludes retired nodes and nodes that are permanently down pending
 * removal.
 */
export function touchable({ cluster }: Victims): SimulatedNode[] {
  return [...cluster.nodes.values()].filter(
    ({ retired, leaving, process }) => !retired && (!leaving || process?.alive === true),
  );
}
