import type { Administrator } from "../cluster/administrator.js";
import type { SimulatedCluster } from "../cluster/cluster.js";
import type { Nemesis } from "../faults/nemesis.js";
import type { RunObserver } from "../invariants/index.js";
import type { Network } from "../network/network.js";
import type { Random } from "../world/random.js";
import type { World } from "../world/world.js";
import type { Clients } from "./clients.js";
import type { SimulationOptions } from "./options.js";

/** The components shared by the phases of a run. */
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
  /** Whether an invariant has been violated, which stops the run. */
  readonly failed: boolean;
  readonly fail: (error: unknown) => void;
  /** Advances the simulation to `untilMs`, unless the run has failed. */
  readonly runUntil: (untilMs: number) => void;
  /** Runs for `ms`, with periodic progress checks. */
  readonly pass: (ms: number) => void;
}
