import type { Lane, Pair } from "../network/network.ts";
import { pickSome, type Scene, touchable } from "./scene.ts";

/**
 * Picks the two ends of a connection: usually a leader and a follower, where a fault matters most, and
 * sometimes a client and a server.
 */
function someDialed(scene: Scene): Pair | undefined {
  const { cluster, random, clients } = scene;
  const servers = touchable(scene).map(({ name }) => name);
  const shape = random.next();
  const leader = cluster.leader?.name;
  const follower = pickSome(
    servers.filter((name) => name !== leader),
    random,
  );
  if (shape < 0.5 && leader !== undefined) return follower === undefined ? undefined : [follower, leader];
  if (shape < 0.65 && leader !== undefined) return follower === undefined ? undefined : [leader, follower];
  const client = pickSome(clients(), random)?.host;
  const [a, b] = random.shuffled(servers);
  if (shape < 0.8 && client !== undefined && a !== undefined) return [client, a];
  return a === undefined || b === undefined ? undefined : [a, b];
}

/**
 * Simulates a firewall that affects only the connection that one host dialed to another, not the reverse one.
 * Bytes are delayed, or blocked in one or both directions. The connection may be reset first, and then cannot
 * be re-established.
 */
export function oneConnection(scene: Scene): boolean {
  const { network, random, options, later } = scene;
  const dialed = someDialed(scene);
  if (dialed === undefined) return false;
  const lanes = random.pick<readonly Lane[]>([
    [[...dialed, "there"]],
    [[...dialed, "back"]],
    [
      [...dialed, "there"],
      [...dialed, "back"],
    ],
  ]);
  const forMs = random.exponential(random.pick([1_000, 4_000, 10_000]) * options.tempo);
  if (random.chance(0.25)) {
    const ms = random.pick([50, 300, 1_000]);
    later(forMs, "fast again", network.slowLanesDown(lanes.map((lane) => [...lane, ms])));
    return true;
  }
  const release = network.blockLanes(lanes);
  if (random.chance(0.5)) network.reset(...dialed);
  later(forMs, "heal", release);
  return true;
}

/**
 * Resets connections between running servers, as a firewall might: one or both connections between two nodes,
 * or all of the leader's. Each side sees the same error as if its peer had exited.
 */
export function resetConnections({ cluster, network, random }: Scene): boolean {
  const { leader } = cluster;
  const others = cluster.live.filter((node) => node !== leader);
  const follower = pickSome(others, random);
  if (leader === undefined || follower === undefined) return false;
  const shape = random.next();
  let count = 0;
  for (const { name } of shape < 0.7 ? [follower] : others) {
    count += network.reset(leader.name, name);
    if (shape > 0.2) count += network.reset(name, leader.name);
  }
  return count > 0;
}

/** Both ends of the connection believe that it is open, but no byte gets through. */
export function forgetConnections(scene: Scene): boolean {
  const dialed = someDialed(scene);
  return dialed !== undefined && scene.network.forget(...dialed) > 0;
}
