import { type Random, seededRandom } from "../random/seeded-random.ts";
import type { Nemesis } from "./nemesis.ts";
import { chooseTargets } from "./targets.ts";

/** One chunk in this many is corrupted, so that some messages arrive before each connection breaks. */
const PIECES_PER_CHANGE = 20;

/**
 * Flips bits in the traffic of some nodes with the others and with clients. Only authenticated connections,
 * as with TLS, can detect this: they must break, with no other effect. Without TLS, nothing distinguishes
 * changed bytes from the original.
 */
export const corruption: Nemesis = {
  name: "corruption",
  secureOnly: true,
  strike: async (cluster, random) => {
    const targets = await chooseTargets(cluster, random);
    // A separate random source, so that the amount of traffic does not affect later faults.
    const alter = flipBits(seededRandom(random.below(2 ** 32)));
    const end = cluster.network.disturb(targets, { alter }, true);
    return {
      description: `flipped bits in the traffic of ${targets.join(", ")}`,
      heal: async () => end(),
    };
  },
};

function flipBits(random: Random): (bytes: Buffer) => Buffer {
  return (bytes) => {
    if (!random.chance(1 / PIECES_PER_CHANGE)) return bytes;
    const changed = Buffer.from(bytes);
    const at = random.below(changed.length);
    changed[at] = (changed[at] ?? 0) ^ (1 << random.below(8));
    return changed;
  };
}
