import type { Cluster } from "../cluster/cluster.ts";
import { type Random, seededRandom } from "../random/seeded-random.ts";
import type { Fault, Nemesis } from "./nemesis.ts";

/**
 * Pause between two resets of a flaky network, in milliseconds: time for gRPC to reconnect and be cut again.
 */
const RESET_INTERVAL_MS = 400;

/** Resets random connections again and again, or blocks the traffic between some nodes and their clients. */
export const drop: Nemesis = {
  name: "drop",
  strike: async (cluster, random) =>
    random.chance(0.5) ? flaky(cluster, random) : cutClients(cluster, random),
};

function flaky(cluster: Cluster, random: Random): Fault {
  // A separate random source, so that the number of resets does not affect later faults.
  const choice = seededRandom(random.below(2 ** 32));
  const reset = (): void => {
    for (const link of cluster.network.links) if (choice.chance(0.3)) cluster.network.sever(link);
    for (const name of cluster.names) if (choice.chance(0.3)) cluster.network.severClients(name);
  };
  reset();
  const timer = setInterval(reset, RESET_INTERVAL_MS);
  return { description: "reset random connections", heal: async () => clearInterval(timer) };
}

function cutClients(cluster: Cluster, random: Random): Fault {
  const targets = random.shuffle(cluster.names).slice(0, 1 + random.below(cluster.names.length));
  for (const name of targets) cluster.network.blockClients(name);
  return {
    description: `cut ${targets.join(", ")} off from clients`,
    heal: async () => {
      for (const name of targets) cluster.network.unblockClients(name);
    },
  };
}
