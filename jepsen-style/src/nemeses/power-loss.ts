import { join } from "node:path";
import type { Nemesis } from "./nemesis.ts";
import { chooseTargets } from "./targets.ts";

/**
 * Kills servers and reverts unsynced writes to their logs, as if their machines lost power; heals by
 * restarting them.
 */
export const powerLoss: Nemesis = {
  name: "power-loss",
  strike: async (cluster, random) => {
    const { unsynced } = cluster;
    if (unsynced === undefined) throw new Error("the servers' unsynced writes were not recorded");
    const servers = (await chooseTargets(cluster, random)).map((name) => cluster.server(name));
    await Promise.all(servers.map((server) => server.kill()));
    let lost = 0;
    for (const server of servers) {
      await server.halt();
      lost += unsynced.lose(server.name, join(cluster.dataDirectoryOf(server.name), "log"), random);
    }
    return {
      description: `simulated a power loss on ${servers.map(({ name }) => name).join(", ")}, with ${lost} unsynced sectors`,
      heal: async () => {
        for (const server of servers) server.start();
      },
    };
  },
};
