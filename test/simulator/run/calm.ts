import type { Random } from "../world/random.ts";

/** A period without faults in the middle of a run. */
export interface Calm {
  /** Milliseconds of faults before the period starts. */
  readonly afterMs: number;
  /** Milliseconds for which leader stability and latency are checked, once the cluster has recovered. */
  readonly judgedMs: number;
}

/** Salt for a fork of the options' random source; must be unique. */
const CALMS_SALT = 5;
/** Share of runs with a fault-free period, which nearly doubles a run's length. */
const CALMS_SHARE = 0.2;

/**
 * Draws the fault-free periods, which few runs have unless their theme requires one. Uses a separate random
 * source, so that other draws are unaffected.
 */
export function drawCalms(random: Random, safetyMs: number): readonly Calm[] {
  const own = random.fork(CALMS_SALT);
  if (!own.chance(CALMS_SHARE)) return [];
  return [{ afterMs: Math.round(own.between(0.3, 0.8) * safetyMs), judgedMs: own.pick([4_000, 8_000]) }];
}
