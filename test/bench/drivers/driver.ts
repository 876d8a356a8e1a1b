import type { CaseName } from "../comparison/cases.ts";
import type { Target } from "../load/scenario.ts";

/** The parameters of a load generator. */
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

/** The reason why a system cannot run a case. */
export interface Unsupported {
  readonly unmeasured: string;
}

/** Generates load for one system. */
export interface Driver {
  /** Preloads the first `keys` benchmark keys. May write files for the load generators to `dir`. */
  readonly prepare: (target: Target, keys: number, dir: string) => Promise<void>;
  readonly ways: Readonly<Partial<Record<CaseName, Way>>>;
}
