import type { Figures, Outcome } from "../comparison/outcome.js";
import type { Installed } from "../systems/system.js";

/** A benchmark other than a steady load, such as a failover. It starts its own clusters. */
export interface Trial {
  readonly title: string;
  /** What it measures: the name of each figure, with its unit. */
  readonly figures: Readonly<Record<string, string>>;
  /** Roughly how many seconds it takes with all peers. */
  readonly seconds: (quick: boolean) => number;
  /**
   * The outcomes in the order of the systems, at least Quorate's. Does not throw: a failure is reported in
   * the system's outcome.
   */
  readonly run: (systems: readonly Installed[], quick: boolean) => Promise<Outcome<Figures>[]>;
}
