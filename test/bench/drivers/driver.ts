import type { CaseName } from "../comparison/cases.js";
import type { Target } from "../load/scenario.js";

/** What a load generator is started with. */
export interface Assignment extends Target {
  readonly size: number;
  /** The folder in which the driver compiled its generator. */
  readonly dir: string;
}

/**
 * How to generate load on a system for one case. The command must implement the protocol of `serveSlices`.
 */
export interface Way {
  readonly client: string;
  readonly command: (assignment: Assignment) => readonly string[];
}

/** Why a system cannot be driven in a case. */
export interface Unsupported {
  readonly unmeasured: string;
}

/** How to drive a system. */
export interface Driver {
  /** Writes the first `keys` of the keys that the cases use. May leave files for the loads in `dir`. */
  readonly prepare: (target: Target, keys: number, dir: string) => Promise<void>;
  readonly ways: Readonly<Partial<Record<CaseName, Way>>>;
}
