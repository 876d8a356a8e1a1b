import type { Figures, Outcome } from "../comparison/outcome.ts";
import type { Installed } from "../systems/system.ts";

/** The options of the `storm-` trials. */
export interface StormOptions {
  readonly clients?: number | undefined;
  /** The CPU limit of each node. By default there is none. */
  readonly nodeCores?: number | undefined;
  readonly hasOneAddress?: boolean;
  readonly hasPasswords?: boolean;
}

/** A benchmark other than a steady load, such as a failover. It starts its own clusters. */
export interface Trial {
  readonly title: string;
  /** The name and unit of each measurement. */
  readonly figures: Readonly<Record<string, string>>;
  /** Estimates the duration in seconds when all systems are measured. */
  readonly seconds: (quick: boolean) => number;
  /**
   * Runs the trial and returns the outcomes in the order of `systems`, always including Quorate's. Failures
   * are reported in the outcomes instead of being thrown.
   */
  readonly run: (
    systems: readonly Installed[],
    quick: boolean,
    storm?: StormOptions,
  ) => Promise<Outcome<Figures>[]>;
}
