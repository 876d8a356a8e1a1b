import type { Nemesis } from "./nemesis.ts";
import { minoritySize } from "./targets.ts";

/**
 * Silences a minority that usually includes the leader, without resetting any connection: either towards
 * everybody, like a zone that goes dark, or only towards the clients. A majority stays reachable, so clients
 * that know all nodes must be served again promptly.
 */
export const blackout: Nemesis = {
  name: "blackout",
  strike: async (cluster, random) => {
    const { network } = cluster;
    const shuffled = random.shuffle(cluster.names);
    const size = 1 + random.below(Math.max(1, minoritySize(shuffled.length)));
    const isTotal = random.chance(0.6);
    const leader = random.chance(0.8) ? await cluster.leader() : undefined;
    const zone = [...new Set([...(leader === undefined ? [] : [leader]), ...shuffled])].slice(0, size);
    const links = isTotal
      ? network.links.filter(({ from, to }) => zone.includes(from) !== zone.includes(to))
      : [];
    for (const link of links) network.block(link);
    for (const name of zone) network.blockClients(name);
    return {
      description: `silenced ${zone.join(", ")} towards ${isTotal ? "nodes and clients" : "clients"}`,
      heal: async () => {
        for (const link of links) network.unblock(link);
        for (const name of zone) network.unblockClients(name);
      },
    };
  },
};
