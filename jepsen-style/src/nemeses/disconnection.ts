import type { ContainerCluster } from "../cluster/container-cluster.ts";
import type { Random } from "../random/seeded-random.ts";
import type { Nemesis } from "./nemesis.ts";
import { minoritySize } from "./targets.ts";

/** Chooses which of these nodes to disconnect; they are in random order. */
type Choose = (names: readonly string[], cluster: ContainerCluster, random: Random) => Promise<string[]>;

const leaderAlone: Choose = async ([first = ""], cluster) => [(await cluster.leader()) ?? first];

const minority: Choose = async (names) => names.slice(0, minoritySize(names.length));

/**
 * Disconnects containers from the nodes' network, like pulling a cable; heals by reconnecting them. Clients
 * still reach every node.
 */
function disconnectionBy(name: string, choose: Choose): Nemesis<ContainerCluster> {
  return {
    name,
    strike: async (cluster, random) => {
      const targets = await choose(random.shuffle(cluster.names), cluster, random);
      const heal = await cluster.isolate(targets);
      return { description: `disconnected ${targets.join(", ")}`, heal };
    },
  };
}

/** The partitions that a container engine can create, with the same names as those between processes. */
export const disconnections: readonly Nemesis<ContainerCluster>[] = [
  disconnectionBy("partition", (names, cluster, random) =>
    (random.chance(0.5) ? leaderAlone : minority)(names, cluster, random),
  ),
  disconnectionBy("partition-leader", leaderAlone),
  disconnectionBy("partition-majority", minority),
];
