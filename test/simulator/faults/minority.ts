import { between } from "./links.ts";
import { type Scene, touchable } from "./scene.ts";

/** Duration of the minority partition. It exceeds every deadline for serving clients on the majority side. */
const CUT_OFF_MIN_MS = 24_000;
const CUT_OFF_MAX_MS = 32_000;

/**
 * When each network's current partition ends. Only one is active at a time, so that the majority stays
 * healthy.
 */
const endsAtMs = new WeakMap<object, number>();

/**
 * Partitions off a minority of the servers, often including the leader, for a long time and with no other
 * faults. Some clients reach all servers and some only one side. Clients that reach a healthy majority must
 * be served, and requests pending on a node without a quorum must fail.
 */
export function cutOffMinority(scene: Scene): boolean {
  const { random, cluster, network, world, later } = scene;
  if ((endsAtMs.get(network) ?? 0) > world.nowMs) return false;
  const { leader } = cluster;
  const voters = new Set(leader?.view?.configuration().voters ?? []);
  const servers = touchable(scene);
  const eligible = random.shuffled(servers.filter(({ id }) => id !== undefined && voters.has(id)));
  const first = leader !== undefined && random.chance(0.5) ? leader : eligible[0];
  const most = Math.floor((voters.size - 1) / 2);
  if (first === undefined || most < 1) return false;
  const others = eligible.filter((node) => node !== first);
  const cutOff = [first, ...others.slice(0, random.integer(0, most - 1))].map(({ name }) => name);
  const well = servers.map(({ name }) => name).filter((name) => !cutOff.includes(name));
  const pairs = between(cutOff, well);
  for (const host of new Set(scene.clients().map((client) => client.host))) {
    const sees = random.next();
    if (sees < 0.4) continue;
    pairs.push(...between([host], sees < 0.7 ? cutOff : well));
  }
  const release = network.block(pairs);
  const ms = random.between(CUT_OFF_MIN_MS, CUT_OFF_MAX_MS);
  endsAtMs.set(network, world.nowMs + ms);
  later(ms, "heal", release);
  return true;
}
