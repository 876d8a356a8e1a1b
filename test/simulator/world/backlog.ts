import type { Random } from "./random.ts";

/** An event that became due while its process was blocked. */
export interface Waiting {
  /** The connection that delivered the event; undefined for the process's own timers and callbacks. */
  readonly lane: object | undefined;
  readonly run: () => void;
}

/**
 * Orders the backlog of a process that was blocked. No kernel guarantees arrival order: the process wakes up
 * with many readable sockets and expired timers, and only each socket's bytes stay in order. Picks one of:
 * arrival order; timers and then each connection in turn, as an event loop does; or a random interleaving of
 * the connections.
 */
export function interleaved(waiting: readonly Waiting[], random: Random): readonly Waiting[] {
  const shape = random.next();
  if (shape < 0.3) return waiting;
  const byLane = new Map<object | undefined, Waiting[]>();
  for (const each of waiting) {
    const lane = byLane.get(each.lane);
    if (lane === undefined) byLane.set(each.lane, [each]);
    else lane.push(each);
  }
  if (shape < 0.6) {
    const own = byLane.get(undefined) ?? [];
    byLane.delete(undefined);
    return [...own, ...random.shuffled([...byLane.values()]).flat()];
  }
  // Pick each event source with a probability proportional to its remaining events, so that all interleavings
  // are equally likely.
  const lanes = [...byLane.values()].map((items) => ({ items, at: 0 }));
  const merged: Waiting[] = [];
  while (merged.length < waiting.length) {
    let left = random.integer(1, waiting.length - merged.length);
    for (const lane of lanes) {
      left -= lane.items.length - lane.at;
      const next = lane.items[lane.at];
      if (left > 0 || next === undefined) continue;
      lane.at += 1;
      merged.push(next);
      break;
    }
  }
  return merged;
}
