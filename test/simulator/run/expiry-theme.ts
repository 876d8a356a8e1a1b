import { OLDEST_LEVEL } from "#common/feature-levels";
import type { Random } from "../world/random.ts";
import type { SimulationOptions } from "./options.ts";
import { allNewest } from "./versions.ts";

/** Share of these runs whose cluster starts on the previous release, and is upgraded. */
const UPGRADED_SHARE = 0.4;

/** Keys with a TTL, and the times of changes, while leaders change, nodes restart and wall clocks are wrong. */
export function expiry(random: Random): Partial<SimulationOptions> {
  const isUpgraded = random.chance(UPGRADED_SHARE);
  return {
    nodes: 3,
    clients: 3,
    electionTimeoutMs: 500,
    thinkMs: random.pick([100, 250]),
    tempo: random.pick([1, 0.4]),
    spaceBytesMax: 0,
    logEntriesKept: random.pick([[5], [5, 1_000]]),
    versions: isUpgraded ? { ...allNewest, founders: [OLDEST_LEVEL] } : allNewest,
    faults: {
      ...(isUpgraded ? { upgrade: 2_000 } : {}),
      wallJump: 1_500,
      transfer: random.pick([1_500, 4_000]),
      kill: random.pick([2_000, 5_000]),
      ...(random.chance(0.5) ? { isolateLeader: 3_000 } : {}),
      ...(random.chance(0.5) ? { clockRate: 2_000 } : {}),
      ...(random.chance(0.3) ? { pause: 3_000 } : {}),
      ...(random.chance(0.3) ? { power: 5_000 } : {}),
      ...(random.chance(0.3) ? { reset: 2_000 } : {}),
    },
    workloads: ["expiringKeys", "watches", random.pick(["registers", "pipelines"] as const)],
  };
}
