import type { Cluster } from "../cluster/cluster.ts";
import type { Subject } from "../cluster/subject.ts";
import type { Random } from "../random/seeded-random.ts";

/** An active fault. */
export interface Fault {
  /** A human-readable description of the fault. */
  readonly description: string;
  /** Undoes the fault. */
  heal(): Promise<void>;
}

/**
 * A fault injector. Most require a cluster started by the suite. Faults from different nemeses may overlap.
 */
export interface Nemesis<in Target extends Subject = Cluster> {
  /** The name by which users select the nemesis. */
  readonly name: string;
  /** Whether it works only on a cluster with mutual TLS. */
  readonly secureOnly?: boolean;
  /** Whether it attacks clients, which then run in separate processes. */
  readonly targetsClients?: boolean;
  /** Returns why the nemesis cannot run on this machine, or undefined if it can. */
  missing?(): string | undefined;
  /** Injects a random fault. Returns undefined if none could be injected. */
  strike(cluster: Target, random: Random): Promise<Fault | undefined>;
}
