import type { Quorate } from "@quorate/sdk";

/** What a recipe reports each time that it has worked. */
export interface Success {
  /**
   * What succeeded, for recipes that are not tracked per program: a partition, or "anybody" if one program
   * suffices.
   */
  readonly part?: string;
  /** An effect that must not happen twice. */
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
  /** Aborted when the program is to end. */
  readonly signal: AbortSignal;
  /** Reports that the recipe succeeded once more. */
  readonly worked: (success?: Success) => void;
}

/** A recipe, used as an application would use it. */
export type Recipe = (context: RecipeContext) => Promise<unknown>;

/** Number of identical programs that run concurrently. */
export const PROGRAMS = 2;

/** How long programs pause between two things that they do, in milliseconds. */
export const PACE_MS = 200;

/** Partitions of the work that the programs share. */
export const PARTITIONS = 4;
