import type { Administrator } from "../cluster/administrator.js";
import type { SimulatedCluster } from "../cluster/cluster.js";
import type { Nemesis } from "../faults/nemesis.js";
import type { RunObserver } from "../invariants/index.js";
import type { Network } from "../network/network.js";
import type { Random } from "../world/random.js";
import type { World } from "../world/world.js";
import type { Clients } from "./clients.js";
import type { SimulationOptions } from "./options.js";

/** The parts of a run that its stages work with. */
export interface RunParts {
  readonly options: SimulationOptions;
  readonly random: Random;
  readonly world: World;
  readonly network: Network;
  readonly cluster: SimulatedCluster;
  readonly administrator: Administrator;
  readonly nemesis: Nemesis;
  readonly observer: RunObserver;
  readonly clients: Clients;
  /** Whether an invariant was violated: then the run stops. */
  readonly failed: boolean;
  readonly fail: (error: unknown) => void;
  /** Runs until this moment, unless the run has failed. */
  readonly runUntil: (untilMs: number) => void;
  /** Runs for `ms`, with periodic progress checks. */
  readonly pass: (ms: number) => void;
}
