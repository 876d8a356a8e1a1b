import type { Cluster } from "../cluster/cluster.js";
import type { Subject } from "../cluster/subject.js";
import type { Random } from "../random/seeded-random.js";

/** A fault in effect. */
export interface Fault {
  /** A human-readable description of the fault. */
  readonly description: string;
  /** Undoes the fault. */
  heal(): Promise<void>;
}

/**
 * A way to attack a cluster; most need one that the suite started. Faults of different nemeses may overlap.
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
  /** Causes a fault chosen by the random source; undefined if none was possible. */
  strike(cluster: Target, random: Random): Promise<Fault | undefined>;
}
