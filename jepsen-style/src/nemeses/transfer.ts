import type { StartedCluster } from "../cluster/started-cluster.ts";
import type { Nemesis } from "./nemesis.ts";

/** Transfers leadership to another node, as before maintenance. There is nothing to heal. */
export const transfer: Nemesis<StartedCluster> = {
  name: "transfer",
  strike: async (cluster, random) => {
    const leader = await cluster.leader();
    const successor = random.pick(cluster.names.filter((name) => name !== leader));
    if (!(await cluster.transferLeadership(successor))) return undefined;
    return {
      description: `transferred leadership from ${leader ?? "an unknown leader"} to ${successor}`,
      heal: async () => undefined,
    };
  },
};
