import type { StartedCluster } from "../cluster/started-cluster.ts";
import type { Nemesis } from "./nemesis.ts";

/** How long to wait until all nodes are ready before stopping the next one regardless, in milliseconds. */
const READY_TIMEOUT_MS = 20_000;

/** Restarts one node after the other, as in an upgrade, normally each only once the others are ready. */
export const rollingRestart: Nemesis<StartedCluster> = {
  name: "rolling-restart",
  strike: async (cluster, random) => {
    const order = random.shuffle(cluster.names);
    const roll = async (): Promise<void> => {
      for (const name of order) {
        await cluster.server(name).stop();
        cluster.server(name).start();
        // Another fault may keep a node from becoming ready. In that case, continue after the timeout.
        await cluster
          .waitUntilReady(READY_TIMEOUT_MS, AbortSignal.timeout(READY_TIMEOUT_MS))
          .catch(() => false);
      }
    };
    const rolled = roll();
    return { description: `restarted ${order.join(", ")} one after the other`, heal: () => rolled };
  },
};
