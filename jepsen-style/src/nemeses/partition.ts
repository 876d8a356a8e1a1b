import type { Cluster } from "../cluster/cluster.ts";
import type { Link } from "../cluster/network.ts";
import type { Random } from "../random/seeded-random.ts";
import type { Nemesis } from "./nemesis.ts";
import { minoritySize } from "./targets.ts";

/** A way to partition the nodes. */
interface Cut {
  readonly description: string;
  /** Whether messages on the link are lost. */
  readonly loses: (link: Link) => boolean;
}

/** Chooses a cut of these nodes, which are in random order. */
type ChooseCut = (names: readonly string[], cluster: Cluster, random: Random) => Promise<Cut>;

function isolate(side: readonly string[]): Cut {
  return {
    description: `isolated ${side.join(", ")}`,
    loses: ({ from, to }) => side.includes(from) !== side.includes(to),
  };
}

/** Returns the leader, or the first node if there is no leader. */
async function leaderOf([first = ""]: readonly string[], cluster: Cluster): Promise<string> {
  return (await cluster.leader()) ?? first;
}

/** The leader is cut off from all others, but not from its clients. */
const leaderCut: ChooseCut = async (names, cluster) => isolate([await leaderOf(names, cluster)]);

/** A minority is cut off from the majority. */
const majorityCut: ChooseCut = async (names) => isolate(names.slice(0, minoritySize(names.length)));

/** Drops either all messages from one node or all messages to it. The node is the leader, if there is one. */
const oneWayCut: ChooseCut = async (names, cluster, random) => {
  const name = await leaderOf(names, cluster);
  return random.chance(0.5)
    ? { description: `dropped all messages to ${name}`, loses: ({ to }) => to === name }
    : { description: `dropped all messages from ${name}`, loses: ({ from }) => from === name };
};

/** Two sides see each other only through one node in the middle. */
const bridgeCut: ChooseCut = async ([middle = "", ...others]) => {
  const left = others.slice(0, others.length / 2);
  return {
    description: `partitioned ${left.join(", ")} from ${others.slice(left.length).join(", ")}, with ${middle} connected to both sides`,
    loses: ({ from, to }) => from !== middle && to !== middle && left.includes(from) !== left.includes(to),
  };
};

/** Each node receives messages only from its predecessor in a ring, so no node can reach a quorum. */
const ringCut: ChooseCut = async (ring) => ({
  description: `formed a ring in which each node receives messages only from the previous one: ${ring.join(", ")}, ${ring[0]}`,
  loses: ({ from, to }) => ring[(ring.indexOf(from) + 1) % ring.length] !== to,
});

/** Picks a random partition that leaves a connected majority. Most often it isolates the leader. */
const anyCut: ChooseCut = (names, cluster, random) => {
  const kind = random.next();
  const cut = kind < 0.35 ? leaderCut : kind < 0.6 ? majorityCut : kind < 0.85 ? oneWayCut : bridgeCut;
  return cut(names, cluster, random);
};

/**
 * Blocks links between nodes; clients still reach every node. Healing either delivers the buffered data or
 * resets the connections.
 */
function partitionBy(name: string, choose: ChooseCut): Nemesis {
  return {
    name,
    strike: async (cluster, random) => {
      const cut = await choose(random.shuffle(cluster.names), cluster, random);
      const links = cluster.network.links.filter(cut.loses);
      for (const link of links) cluster.network.block(link);
      const severs = random.chance(0.5);
      return {
        description: cut.description,
        heal: async () => {
          // Reset first, so that held bytes are lost. In the other half of cases they are delivered late.
          if (severs) for (const link of links) cluster.network.sever(link);
          for (const link of links) cluster.network.unblock(link);
        },
      };
    },
  };
}

/** The partition nemeses: one per partition shape, and one that picks a shape at random. */
export const partitions: readonly Nemesis[] = [
  partitionBy("partition", anyCut),
  partitionBy("partition-leader", leaderCut),
  partitionBy("partition-majority", majorityCut),
  partitionBy("partition-one-way", oneWayCut),
  partitionBy("partition-bridge", bridgeCut),
  partitionBy("partition-ring", ringCut),
];
