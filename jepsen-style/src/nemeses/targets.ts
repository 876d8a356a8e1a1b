import type { StartedCluster } from "../cluster/started-cluster.ts";
import type { Random } from "../random/seeded-random.ts";

/** The size of the largest minority. */
export function minoritySize(nodes: number): number {
  return Math.ceil(nodes / 2) - 1;
}

/**
 * Chooses the nodes to target. Usually picks the leader or a minority, which the cluster must tolerate.
 * Sometimes picks a majority or all nodes, from which it must recover.
 */
export async function chooseTargets(cluster: StartedCluster, random: Random): Promise<string[]> {
  const names = random.shuffle(cluster.names);
  const kind = random.next();
  if (kind < 0.4) {
    const leader = await cluster.leader();
    return leader === undefined ? names.slice(0, 1) : [leader];
  }
  if (kind < 0.8) return names.slice(0, 1 + random.below(minoritySize(names.length)));
  if (kind < 0.93) return names.slice(0, minoritySize(names.length) + 1);
  return names;
}
