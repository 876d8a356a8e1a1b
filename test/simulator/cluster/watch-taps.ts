import { WatchHub } from "../../../server/src/node/watches/watch-hub.js";
import { before } from "../method-observer.js";
import type { Process } from "../world/process.js";
import { currentProcess } from "../world/world.js";

const hubs = new WeakMap<Process, WatchHub>();

before(WatchHub.prototype, "add", (hub) => hubs.set(currentProcess(), hub));

/** Returns the number of open watches on a server process that require a leader. */
export function watchesAt(process: Process): number {
  return hubs.get(process)?.leaderBoundCount ?? 0;
}
