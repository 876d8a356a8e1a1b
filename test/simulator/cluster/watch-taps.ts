import { WatchHub } from "../../../server/src/node/watches/watch-hub.js";
import type { Process } from "../world/process.js";
import { currentProcess } from "../world/world.js";

const hubs = new WeakMap<Process, WatchHub>();
const plainAdd = WatchHub.prototype.add;

/** Lets `watchesAt` find the watches of each server. */
export function captureWatches(): void {
  WatchHub.prototype.add = function (this: WatchHub, ...given) {
    hubs.set(currentProcess(), this);
    return plainAdd.apply(this, given);
  };
}

/** Returns the number of open watches on a server process that require a leader. */
export function watchesAt(process: Process): number {
  return hubs.get(process)?.leaderBoundCount ?? 0;
}
