import type { StartedCluster } from "../cluster/started-cluster.js";
import type { Nemesis } from "./nemesis.js";
import { chooseTargets } from "./targets.js";

/** Pauses servers with SIGSTOP; heals with SIGCONT, so that they resume with an outdated view. */
export const pause: Nemesis<StartedCluster> = {
  name: "pause",
  strike: async (cluster, random) => {
    const targets = (await chooseTargets(cluster, random)).map((name) => cluster.server(name));
    // Another fault may have killed some of the targets.
    const servers = targets.filter(({ alive }) => alive);
    if (servers.length === 0) return undefined;
    await Promise.all(servers.map((server) => server.pause()));
    return {
      description: `paused ${servers.map(({ name }) => name).join(", ")}`,
      heal: async () => {
        await Promise.all(servers.map((server) => server.resume()));
      },
    };
  },
};
