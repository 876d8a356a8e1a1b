import type { Direction } from "#testing/network";
import type { Cluster } from "../cluster/cluster.ts";
import type { Link } from "../cluster/network.ts";
import type { Random } from "../random/seeded-random.ts";
import type { Nemesis } from "./nemesis.ts";

interface Shape {
  readonly words: string;
  readonly directions: readonly Direction[];
}

/** The directions in which bytes are held: outbound, inbound, or both. */
const bothWays: Shape = { words: "both directions", directions: ["outbound", "inbound"] };
const shapes: readonly Shape[] = [
  { words: "outbound traffic only", directions: ["outbound"] },
  { words: "inbound traffic only", directions: ["inbound"] },
  bothWays,
];

/**
 * Breaks only one of the two connections between a pair of nodes, as a firewall might. Connections opened by
 * one node stall, possibly after a reset, while those opened by the other keep working.
 */
export const connection: Nemesis = {
  name: "connection",
  strike: async (cluster, random) => {
    const link = await chooseDialed(cluster, random);
    const [shape = bothWays] = random.shuffle(shapes);
    const { network } = cluster;
    network.blockDialed(link, shape.directions);
    const resets = random.chance(0.5);
    if (resets) network.sever(link);
    return {
      description: `${resets ? "reset and stalled" : "stalled"} connections from ${link.from} to ${link.to} (${shape.words})`,
      heal: async () => network.unblockDialed(link, shape.directions),
    };
  },
};

/**
 * Usually picks a follower's connection to the leader, so that the follower receives heartbeats but its
 * responses do not arrive.
 */
async function chooseDialed(cluster: Cluster, random: Random): Promise<Link> {
  const names = random.shuffle(cluster.names);
  const leader = (await cluster.leader()) ?? names[0] ?? "";
  const other = names.find((name) => name !== leader) ?? "";
  const kind = random.next();
  if (kind < 0.6) return { from: other, to: leader };
  if (kind < 0.8) return { from: leader, to: other };
  const [from = "", to = ""] = names;
  return { from, to };
}
