import { bounds } from "../../../sdk/src/bounds.ts";
import type { Random } from "../world/random.ts";

const productionBounds = { ...bounds };
/** Fraction of runs that enable the SDK's mode for clusters with many sessions. */
const LARGE_FLEET_SHARE = 0.2;

/** Overrides for SDK limits that a run of a few seconds would otherwise never reach. */
export interface DrawnClientBounds {
  /** Determines whether the server pauses a watch whose application lags. */
  readonly watchBufferEventsMax: number;
  /**
   * The session count above which the SDK enters its mode for large fleets. With 0 it always does; with 2 it
   * depends on when the client connects.
   */
  readonly largeFleetSessions: number;
}

/** The production values of the bounds that a run can draw. */
export const productionClientBounds: DrawnClientBounds = {
  watchBufferEventsMax: productionBounds.watchBufferEventsMax,
  largeFleetSessions: productionBounds.largeFleetSessions,
};

/** Draws each bound as either a small value or its production value. */
export function drawClientBounds(random: Random): DrawnClientBounds {
  return {
    watchBufferEventsMax: random.pick([4, 30, productionBounds.watchBufferEventsMax]),
    largeFleetSessions: random.chance(LARGE_FLEET_SHARE)
      ? random.pick([0, 2])
      : productionBounds.largeFleetSessions,
  };
}

/** Sets the bounds of every client started from now on. */
export function setClientBounds(drawn: DrawnClientBounds): void {
  Object.assign(bounds, productionBounds, drawn);
}
