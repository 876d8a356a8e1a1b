import { nodeOf } from "../cluster/leader-contact-check.ts";
import { pickSome, type Scene, someLive } from "./scene.ts";

/** Maximum milliseconds until a container is recreated. */
const DOWN_MAX_MS = 1_500;
/**
 * Milliseconds for which a member is down while an empty node uses its name: long enough for an automatic
 * replacement.
 */
const NAMESAKE_MS = 6_000;

const formed = new WeakSet<Scene>();

/** Whether both clusters have formed. Until then, their nodes can be distinguished only by address. */
function hasFormed(scene: Scene): boolean {
  const { nodes, strangers } = scene.cluster;
  if (strangers.areTwinsFormed && [...nodes.values()].every(({ process }) => process && nodeOf(process)))
    formed.add(scene);
  return formed.has(scene);
}

/**
 * Recreates some containers and rotates their addresses. Often a member swaps addresses with the same-named
 * node of the second cluster.
 */
export function reuseAddresses(scene: Scene): boolean {
  const {
    cluster,
    network: { names },
    random,
  } = scene;
  if (names === undefined || !hasFormed(scene)) return false;
  const { twins } = cluster.strangers;
  const members = [...cluster.nodes.keys()];
  const all = random.shuffled([...members, ...twins]);
  const name = random.pick(members);
  const hosts = random.chance(0.5)
    ? all.filter((host) => host.endsWith(name))
    : all.slice(0, random.pick([1, 2, 3, all.length]));
  const ips = hosts.map((host) => names.ipOf(host));
  if (hosts.length > 1) ips.push(...ips);
  for (const [at, host] of hosts.entries()) {
    names.move(host, ips[at + 1] ?? names.freeIp());
    const node = cluster.nodes.get(host);
    if (node !== undefined) cluster.killForAWhile(node, false, random.between(0, DOWN_MAX_MS));
    // Only one node of the second cluster ever loses its volume, so that this cluster keeps its quorum.
    else cluster.strangers.restart(host, { losesVolume: host === twins[0] && random.chance(0.5) });
  }
  return true;
}

export function slowDns({ network: { names }, random }: Scene): boolean {
  names?.slowDown(random.pick([500, 5_000]), random.exponential(6_000));
  return names !== undefined;
}

/** Wipes a node's disk, provided that the other nodes form a majority in every configuration in use. */
export function loseVolume(scene: Scene): boolean {
  const { cluster, random } = scene;
  const nodes = [...cluster.nodes.values()];
  const node = someLive(scene);
  if (node === undefined || !hasFormed(scene)) return false;
  const left = new Set(nodes.filter((other) => other !== node).map(({ id }) => id));
  const keepsMajority = nodes.every(({ id, view }) => {
    const voters = view?.configuration().voters ?? [];
    return id === undefined || 2 * voters.filter((voter) => left.has(voter)).length > voters.length;
  });
  if (!keepsMajority) return false;
  cluster.loseVolume(node);
  cluster.killForAWhile(node, true, random.between(0, DOWN_MAX_MS));
  return true;
}

/** Starts an empty node with a member's name and options, usually while that member is down or empty too. */
export function startNamesake(scene: Scene): boolean {
  const { cluster, random, world } = scene;
  const empty = cluster.live.find(({ id }) => id === undefined);
  const node = empty ?? pickSome(cluster.live, random);
  if (node === undefined || !hasFormed(scene)) return false;
  if (empty === undefined && random.chance(0.7)) cluster.killForAWhile(node, false, NAMESAKE_MS);
  const host = cluster.strangers.addNamesake(node);
  world.after(NAMESAKE_MS, undefined, "namesake ends", () => cluster.strangers.kill(host));
  return true;
}
