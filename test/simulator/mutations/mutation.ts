import type { InvariantName } from "../invariants/violation.ts";
import type { Overrides } from "../run/options.ts";
import type { Theme } from "../run/themes.ts";

/**
 * The guarantees that a mutation may break: the observer's invariants, liveness of a healed cluster, and the
 * code's own assertions.
 */
export type Promised = InvariantName | "LIVE" | "ASSERT";

/** One text replacement in a source file. */
export interface Edit {
  /** Path from the root of the checkout. */
  readonly file: string;
  /** The text to replace, which must occur exactly once in the file, apart from layout. */
  readonly find: string;
  readonly replace: string;
}

/** A small bug injected into the real code, which the simulator must catch. */
export interface Mutation {
  readonly name: string;
  /** A one-sentence description of the bug. */
  readonly wrong: string;
  /** The invariants expected to catch the bug. A different one may be violated first. */
  readonly violates: readonly Promised[];
  readonly edits: readonly Edit[];
  /** The scenario to focus runs on, for a bug that only one in hundreds of random runs exposes. */
  readonly theme?: Theme;
  /** Simulation options needed to expose the bug reliably. */
  readonly options?: Overrides;
  /**
   * The `quorate-jepsen` faults that expose the bug on real servers, if the invariant's default faults do
   * not.
   */
  readonly nemesis?: string;
  /** The API that `quorate-jepsen` must use to expose the bug on real servers; default native. */
  readonly api?: "native" | "etcd" | "mixed";
}

/** The part of a mutation that a build needs. */
export type Patch = Pick<Mutation, "name" | "edits">;
