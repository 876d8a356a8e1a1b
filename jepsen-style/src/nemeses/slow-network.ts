import { seededRandom } from "../random/seeded-random.js";
import type { Nemesis } from "./nemesis.js";
import { chooseTargets } from "./targets.js";

/** Bounds of a link's latency, in milliseconds one way: from the next town to the other side of the world. */
const LATENCY_MIN_MS = 5;
const LATENCY_MAX_MS = 200;

/** The relative variation of latencies. */
const JITTER = 0.5;

/**
 * Slows down all links of some nodes, half of the time also those to clients. Nothing is lost, but everything
 * is outdated on arrival: heartbeats, votes, and confirmations of reads.
 */
export const slowNetwork: Nemesis = {
  name: "slow-network",
  strike: async (cluster, random) => {
    const targets = await chooseTargets(cluster, random);
    const latencyMs = LATENCY_MIN_MS + random.below(LATENCY_MAX_MS - LATENCY_MIN_MS);
    // A separate random source, so that the number of messages does not affect later faults.
    const jitter = seededRandom(random.below(2 ** 32));
    const draw = (): number => latencyMs * (1 + JITTER * (2 * jitter.next() - 1));
    const withClients = random.chance(0.5);
    const end = cluster.network.disturb(targets, { latencyMs: draw }, withClients);
    return {
      description: `added ${latencyMs} ms of latency to and from ${targets.join(", ")}${withClients ? ", including client traffic" : ""}`,
      heal: async () => end(),
    };
  },
};
