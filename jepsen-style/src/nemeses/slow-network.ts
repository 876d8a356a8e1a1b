import { seededRandom } from "../random/seeded-random.ts";
import type { Nemesis } from "./nemesis.ts";
import { chooseTargets } from "./targets.ts";

/** The minimum and maximum one-way latency, in milliseconds, covering regional to intercontinental links. */
const LATENCY_MIN_MS = 5;
const LATENCY_MAX_MS = 200;

/** The relative variation of latencies. */
const JITTER = 0.5;

/**
 * Adds latency to the peer links of some nodes and, half of the time, to their client links. No data is lost,
 * but heartbeats, votes and read confirmations arrive late.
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
