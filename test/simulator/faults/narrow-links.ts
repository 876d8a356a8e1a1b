import type { Pair } from "../network/network.ts";
import { type Scene, touchable } from "./scene.ts";

/** Limits on the size of a write, in bytes: heartbeats are smaller, and a few log entries are larger. */
const LIMITS = [200, 400];
/**
 * Duration of the fault in runs that focus on it, in milliseconds: longer than the nodes' detection timeout.
 */
const LASTING_MIN_MS = 22_000;
const LASTING_MAX_MS = 28_000;

/**
 * Simulates a wrong MTU: links from the leader to one or all followers, and sometimes the reverse links, drop
 * large writes. A connection hangs at its first large write. Only one such fault is active at a time.
 */
export function narrowLinks(scene: Scene): boolean {
  const { random, cluster, network, options, later } = scene;
  const { leader } = cluster;
  if (leader === undefined || network.hasNarrowLinks) return false;
  const followers = random.shuffled(touchable(scene).filter((node) => node !== leader));
  const chosen = random.chance(0.5) ? followers : followers.slice(0, 1);
  if (chosen.length === 0) return false;
  const pairs = chosen.map(({ name }): Pair => [leader.name, name]);
  if (random.chance(0.3)) pairs.push(...chosen.map(({ name }): Pair => [name, leader.name]));
  const forMs =
    options.theme === "narrowLinks"
      ? random.between(LASTING_MIN_MS, LASTING_MAX_MS)
      : random.exponential(random.pick([2_000, 10_000]) * options.tempo);
  network.narrow(pairs, random.pick(LIMITS));
  later(forMs, "widen", () => network.widen());
  return true;
}
