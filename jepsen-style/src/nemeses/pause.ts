import type { StartedCluster } from "../cluster/started-cluster.ts";
import type { Nemesis } from "./nemesis.ts";
import { chooseTargets } from "./targets.ts";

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
