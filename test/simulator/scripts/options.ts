import { LEADER_PRIORITY_USUAL } from "../../../server/src/options/server-options.ts";
import { productionBounds } from "../run/bound-tables.ts";
import { drawOptions, type Overrides, type SimulationOptions } from "../run/options.ts";

/** A script starts with the product's defaults on a fast network, and has only the faults that it causes. */
const defaults: Overrides = {
  // This theme has production limits and no random loss of messages.
  theme: "outages",
  nodes: 3,
  fleetSessions: 0,
  handshakeMs: 0,
  latencyMs: 0.3,
  jitterMs: 0.1,
  turnDelayMs: 0,
  clockDriftMax: 0,
  syncMs: 2,
  copyMs: 0,
  peerFrames: ["on"],
  grpcOnlyProxy: false,
  encoding: true,
  leaderPriorities: [LEADER_PRIORITY_USUAL],
  promotion: "manual",
  // The simulated disk allocates each segment in memory.
  bounds: { ...productionBounds, logSegmentBytes: 1_048_576 },
};

/** Completes the options of a script. Its seed decides only delays, and the choices of nodes and clients. */
export function scriptOptions({ seed = 1, ...overrides }: Overrides): SimulationOptions {
  return drawOptions(seed, { ...defaults, ...overrides });
}
