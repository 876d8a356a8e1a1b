import { PROBES, quietProbes } from "../workload/probe-plan.ts";
import type { Random } from "../world/random.ts";
import { productionBounds } from "./bound-tables.ts";
import { productionClientBounds } from "./client-bounds.ts";
import type { SimulationOptions } from "./options.ts";
import { allNewest } from "./versions.ts";

/** The cost of a handshake, in milliseconds, up to which the promised recovery time includes it. */
const PROMISED_HANDSHAKE_MS = 2;
/** The clients beside the fleet: the probes, their partner and the other workload. */
const OTHER_CLIENTS = PROBES.withProxies + quietProbes.length + 2;
/** The handshakes for each client that a node may have to do before all are served again. */
const HANDSHAKES_PER_CLIENT = 2;

/**
 * Returns the milliseconds that slow handshakes add to the recovery time. They follow from the number of
 * clients, never from what these have dialled, so a storm cannot excuse itself.
 */
export function stormMs({ handshakeMs, fleetSessions }: SimulationOptions): number {
  if (handshakeMs <= PROMISED_HANDSHAKE_MS) return 0;
  return HANDSHAKES_PER_CLIENT * (fleetSessions + OTHER_CLIENTS) * handshakeMs;
}

/**
 * One lasting fault at a time, under the conditions of the promised recovery time: default options, and round
 * trips of up to 10 ms. A quarter of the runs have a fleet of a few hundred sessions. A fifth have a
 * small fleet, and nodes that need seconds for one handshake with each client.
 */
export function outages(random: Random): Partial<SimulationOptions> {
  const fleetSessions = random.chance(0.25) ? random.pick([200, 320]) : 0;
  const isStorm = fleetSessions === 0 && random.chance(0.27);
  return {
    nodes: random.chance(0.5) ? 3 : 5,
    clients: 1,
    fleetSessions,
    ...(isStorm ? { fleetSessions: 30, handshakeMs: random.pick([50, 100, 100]) } : {}),
    safetyMs: fleetSessions > 0 ? 20_000 : 36_000,
    electionTimeoutMs: 1_000,
    latencyMs: random.pick([0.3, 1, 3]),
    jitterMs: random.pick([0.1, 0.5]),
    turnDelayMs: random.pick([0, 0.2]),
    clockDriftMax: random.pick([0, 0.01]),
    ...{ lossRate: 0, duplicationRate: 0, reorderingRate: 0, replayRate: 0 },
    ...{ bounds: productionBounds, clientBounds: productionClientBounds, versions: allNewest },
    ...{ logEntriesKept: [1_000], logBytesKept: 100_000_000, appendBytesMax: 1_048_576, spaceBytesMax: 0 },
    ...{ historyRevisionsKept: 1_000, historyKeptMs: 0, removeDeadAfterMs: 0, leadershipMs: 0 },
    thinkMs: 600,
    faults: { outage: 500 },
    workloads: ["registers", "probes"],
    calms: [],
  };
}
