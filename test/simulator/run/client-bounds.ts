import { bounds } from "../../../sdk/src/bounds.js";
import type { Random } from "../world/random.js";

const productionBounds = { ...bounds };
/** Share of runs in which a few clients behave as a large fleet. */
const LARGE_FLEET_SHARE = 0.2;

/** Bounds of the SDK that a run of a few seconds would never reach, with the values used instead. */
export interface DrawnClientBounds {
  /** Determines whether the server pauses a watch whose application lags. */
  readonly watchBufferEventsMax: number;
  /** With 0 every session is in a large fleet; with 2 that depends on when it connects. */
  readonly largeFleetSessions: number;
}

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
