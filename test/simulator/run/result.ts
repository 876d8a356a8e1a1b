import type { SimulationOptions } from "./options.ts";

/** A violation found in a run. */
export interface ViolationReport {
  readonly invariant: string;
  readonly message: string;
  /** Diagnostic values that accompany the message, as JSON; empty if there are none. */
  readonly details: string;
  readonly stack: string;
  /** The last events, as text. */
  readonly trace: readonly string[];
}

/** The result of one run. */
export interface SeedResult {
  readonly seed: number;
  readonly options: SimulationOptions;
  /** Hash of the event trace. Runs with the same options have the same hash. */
  readonly traceHash: string;
  readonly violation: ViolationReport | undefined;
  readonly simulatedMs: number;
  readonly realMs: number;
  readonly events: number;
  readonly messages: number;
  readonly membershipChanges: number;
  readonly transfers: number;
  /** How often each kind of fault happened. */
  readonly faults: Readonly<Record<string, number>>;
  /** Counts from the observer: operations, elections, snapshots, expiries … */
  readonly counts: Readonly<Record<string, number>>;
}
