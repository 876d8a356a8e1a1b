import { WatchHub } from "../../../server/src/node/watches/watch-hub.ts";
import { before } from "../method-observer.ts";
import type { Process } from "../world/process.ts";
import { currentProcess } from "../world/world.ts";

const hubs = new WeakMap<Process, WatchHub>();

before(WatchHub.prototype, "add", (hub) => hubs.set(currentProcess(), hub));

/** Returns the number of open watches on a server process that require a leader. */
export function watchesAt(process: Process): number {
  return hubs.get(process)?.leaderBoundCount ?? 0;
}
