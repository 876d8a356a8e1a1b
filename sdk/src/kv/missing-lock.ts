import { BadArgument } from "../arguments/bad-argument.ts";
import { enclosingMarkers, runMarked } from "../process/work-context.ts";

const MISSING_LOCK = {};

/** Runs the callback of a Web Lock that was not available. The standard gives it null in place of the lock. */
export function runWithoutLock(callback: (lock: null) => unknown): Promise<unknown> {
  return runMarked(MISSING_LOCK, () => callback(null));
}

/** Validates `fence: null`. Inside such a callback, it may be the missing lock and not a choice. */
export function noFence(): null {
  if (!enclosingMarkers().includes(MISSING_LOCK)) return null;
  throw new BadArgument(
    "null is what a callback with `ifAvailable` gets when the lock is taken: check the lock first, or omit the option",
  );
}
