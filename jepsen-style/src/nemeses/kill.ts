import type { StartedCluster } from "../cluster/started-cluster.ts";
import type { Nemesis } from "./nemesis.ts";
import { chooseTargets } from "./targets.ts";

/** Kills servers with SIGKILL; heals by restarting them on their data. */
export const kill: Nemesis<StartedCluster> = {
  name: "kill",
  strike: async (cluster, random) => {
    const targets = await chooseTargets(cluster, random);
    await Promise.all(targets.map((name) => cluster.server(name).kill()));
    return {
      description: `killed ${targets.join(", ")}`,
      heal: async () => {
        for (const name of targets) cluster.server(name).start();
      },
    };
  },
};
