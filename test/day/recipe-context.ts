import type { Quorate } from "#sdk";

/** The report that a recipe emits after each success. */
export interface Success {
  /**
   * What succeeded, for recipes that are not tracked per program: a partition, or "anybody" if one program
   * suffices.
   */
  readonly part?: string;
  /** Identifies an effect that must happen at most once. */
  readonly once?: string;
  /** Identifies accepted work that must eventually complete. */
  readonly promised?: string;
  /** Identifies accepted work that has completed. */
  readonly kept?: string;
}

/** The context in which a recipe runs. */
export interface RecipeContext {
  readonly quorate: Quorate;
  /** Name of the program. */
  readonly name: string;
  /** Aborted when the program should exit. */
  readonly signal: AbortSignal;
  /** Reports that the recipe succeeded once more. */
  readonly worked: (success?: Success) => void;
}

/** A recipe, used as an application would use it. */
export type Recipe = (context: RecipeContext) => Promise<unknown>;

/** Number of identical programs that run concurrently. */
export const PROGRAMS = 2;

/** Pause between a program's actions, in milliseconds. */
export const PACE_MS = 200;

/** Number of work partitions that the programs share. */
export const PARTITIONS = 4;
