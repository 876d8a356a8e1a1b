import type { Administrator } from "../cluster/administrator.ts";
import type { SimulatedCluster } from "../cluster/cluster.ts";
import type { Nemesis } from "../faults/nemesis.ts";
import type { RunObserver } from "../invariants/index.ts";
import type { Network } from "../network/network.ts";
import type { Random } from "../world/random.ts";
import type { World } from "../world/world.ts";
import type { Clients } from "./clients.ts";
import type { SimulationOptions } from "./options.ts";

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
