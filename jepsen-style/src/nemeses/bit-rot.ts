import { type Damage, damageLog } from "../cluster/damage.ts";
import type { Nemesis } from "./nemesis.ts";
import { minoritySize } from "./targets.ts";

/** Exit code of a server with a damaged log. */
const EXIT_DAMAGED = 1;

/**
 * Kills a minority of nodes, corrupts each one's log by flipping a bit or truncating it, and restarts them.
 * They must refuse to start rather than run without acknowledged data. Heals by undoing the corruption and
 * restarting them again.
 */
export const bitRot: Nemesis = {
  name: "bit-rot",
  strike: async (cluster, random) => {
    const targets = random
      .shuffle(cluster.names)
      .slice(0, 1 + random.below(minoritySize(cluster.names.length)));
    const servers = targets.map((name) => cluster.server(name));
    const resets = servers.map((server) => server.expectExit(EXIT_DAMAGED));
    const damages = new Map<string, Damage>();
    for (const server of servers) {
      await server.halt();
      const damage = damageLog(cluster.dataDirectoryOf(server.name), random);
      if (damage !== undefined) damages.set(server.name, damage);
      server.start();
    }
    return {
      description: [...damages].map(([name, { description }]) => `${name}: ${description}`).join("; "),
      heal: async () => {
        for (const server of servers) {
          await server.halt();
          // A server that did not detect the damage may have overwritten it.
          damages.get(server.name)?.undo();
          server.start();
        }
        for (const reset of resets) reset();
      },
    };
  },
};
