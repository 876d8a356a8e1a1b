import type { Random } from "../world/random.ts";
import type { SimulationOptions } from "./options.ts";
import { allNewest } from "./versions.ts";

/**
 * Snapshots of running nodes are started beside them, or in their place. The network is otherwise healthy,
 * because a copy that reaches the cluster while its original is cut off cannot be detected.
 */
export function clones(random: Random): Partial<SimulationOptions> {
  return {
    autoReplace: true,
    clusterScope: random.pick(["", "production"]),
    staleNamesMs: random.pick([2_000, 10_000]),
    clients: 2,
    electionTimeoutMs: 1_000,
    safetyMs: 40_000,
    thinkMs: 300,
    lossRate: 0,
    grpcOnlyProxy: false,
    leaderPriorities: [50],
    removeDeadAfterMs: 0,
    versions: allNewest,
    healAll: true,
    faults: {
      clonedCluster: random.pick([3_000, 10_000]),
      clonedMember: random.pick([3_000, 10_000]),
      rollback: random.pick([5_000, 20_000]),
    },
    workloads: random.chance(0.5) ? ["registers"] : ["registers", "locks"],
    calms: [],
  };
}
