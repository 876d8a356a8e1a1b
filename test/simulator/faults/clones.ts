import { nodeOf } from "../cluster/leader-contact-check.ts";
import type { SimulatedNode } from "../cluster/simulated-node.ts";
import { SimulatedDisk } from "../disk/simulated-disk.ts";
import { violated } from "../invariants/violation.ts";
import { CLONE_PREFIX } from "../network/names.ts";
import { between } from "./links.ts";
import type { Scene } from "./scene.ts";

/** Milliseconds for which a copy runs. A copy that reaches the cluster must be rejected in that time. */
const CLONE_MS = 4_000;
/** Milliseconds for which a copy and a member may be down after an address swap. Links redial every second. */
const SWAP_ABSENCE_MS = 1_800;
/** Milliseconds in which a rolled-back member must stop, if its leader stays. Below an election timeout. */
const DETECTION_MS = 800;
const POLL_INTERVAL_MS = 20;
/** Maximum milliseconds that a rollback waits for its member to acknowledge another entry. */
const WRITE_WAIT_MS = 3_000;

/** When each scene's current fault is over. They take turns, so that each meets a healthy cluster. */
const busyUntilMs = new WeakMap<Scene, number>();

/** Returns the nodes if they are all connected voters, and reserves the cluster for `ms`. */
function reserve(scene: Scene, ms: number): SimulatedNode[] | undefined {
  const { cluster, world, network } = scene;
  const nodes = [...cluster.nodes.values()];
  const isHealthy = nodes.every(({ process }) => {
    const node = process?.alive === true ? nodeOf(process) : undefined;
    return (
      node?.readiness.ready === true &&
      !node.isLearner &&
      nodes.every(({ id, process: other }) => other === process || node.peerCalls.link(id ?? 0)?.isConnected)
    );
  });
  const isBusy = world.nowMs < (busyUntilMs.get(scene) ?? 0) || network.names?.isSettled === false;
  if (isBusy || !isHealthy) return undefined;
  busyUntilMs.set(scene, world.nowMs + ms + POLL_INTERVAL_MS);
  return nodes;
}

/** Takes a snapshot of a running node's disk. */
function snapshotOf({ disk }: SimulatedNode, { random, cluster }: Scene): SimulatedDisk {
  const snapshot = new SimulatedDisk({ root: disk.root, random: random.fork(cluster.boots).next });
  snapshot.copyOf(disk);
  return snapshot;
}

/**
 * Starts snapshots of all nodes in another DNS zone, as in a restore drill. Only the addresses that they
 * remember lead to the original. Unless both have the same scope, the copy must not even reach the original,
 * so a member may restart meanwhile; with different scopes, it may also swap addresses with its copy.
 */
export function cloneCluster(scene: Scene): boolean {
  const { cluster, random, options, network, later } = scene;
  const nodes = reserve(scene, CLONE_MS);
  if (nodes === undefined) return false;
  const clusterScope = options.clusterScope === "" ? "" : random.pick(["drill", options.clusterScope]);
  const clones = nodes.map((node) => ({
    node,
    host: CLONE_PREFIX + node.name,
    disk: snapshotOf(node, scene),
  }));
  const boot = ({ node, host, disk }: (typeof clones)[number]): void =>
    cluster.copies.boot(node, disk, host, { clusterScope });
  for (const clone of clones) later(random.between(0, 1_000), "start the copy", () => boot(clone));
  later(CLONE_MS, "end the copy", () => cluster.copies.endAll());
  if (clusterScope !== "" && clusterScope === options.clusterScope) return true;
  const clone = random.pick(clones);
  const { node, host } = clone;
  const { names } = network;
  if (clusterScope === "" || names === undefined || random.chance(0.5)) {
    cluster.killForAWhile(node, false, random.between(0, 2_000));
    return true;
  }
  later(2_000, "swap addresses", () => {
    const [own, other] = [names.ipOf(node.name), names.ipOf(host)];
    names.move(node.name, other);
    names.move(host, own);
    cluster.killForAWhile(node, false, random.between(0, 500));
    const [absent] = random.shuffled(nodes.filter((each) => each !== node));
    if (absent === undefined || random.chance(0.5)) return boot(clone);
    // Until the member's copy is back, the other copies dial its old address, and so reach the original. There
    // one of them looks like the next start of the absent member.
    cluster.copies.end(host);
    cluster.killForAWhile(absent, false, SWAP_ABSENCE_MS);
    later(SWAP_ABSENCE_MS, "start the copy", () => boot(clone));
  });
  return true;
}

/** Starts a snapshot of one running node with the same options on another host, like a cloned machine. */
export function cloneMember(scene: Scene): boolean {
  const { cluster, random, later } = scene;
  const nodes = reserve(scene, CLONE_MS);
  if (nodes === undefined) return false;
  const node = random.pick(nodes);
  const host = `${node.name}-copy`;
  cluster.copies.boot(node, snapshotOf(node, scene), host);
  later(CLONE_MS, "look", () => {
    if (cluster.copies.has(host)) violated("ID", `a copy of the running ${node.name} was not stopped`);
  });
  return true;
}

/**
 * Takes a snapshot of a follower's disk, lets the follower acknowledge more entries, and restarts it on the
 * snapshot. The members outside one bare majority miss those entries. Once the follower has heard the leader,
 * the leader is killed and the follower started again: its vote would elect one of those members.
 */
export function rollBack(scene: Scene): boolean {
  const { cluster, random, network, world, later, happened } = scene;
  const { leader } = cluster;
  const nodes = reserve(scene, WRITE_WAIT_MS + DETECTION_MS + CLONE_MS);
  const leading = leader?.process && nodeOf(leader.process);
  const [node, ...others] = random.shuffled((nodes ?? []).filter((each) => each !== leader));
  if (nodes === undefined || leader === undefined || leading === undefined || node?.view === undefined)
    return false;
  const behind = others.slice(0, Math.floor(nodes.length / 2)).map(({ name }) => name);
  const rest = nodes.map(({ name }) => name).filter((name) => !behind.includes(name));
  const release = network.block(between(behind, rest));
  const disk = snapshotOf(node, scene);
  const { lastIndex } = node.view;
  const { term } = leading.status;
  const untilMs = world.nowMs + WRITE_WAIT_MS;
  const restore = (): void => {
    const matchIndex = leading.followers.find(({ id }) => id === node.id)?.matchIndex ?? 0;
    if (world.nowMs > untilMs || leading.status.term !== term) return release();
    if (matchIndex <= lastIndex) return later(POLL_INTERVAL_MS, "look", restore);
    happened("rollback");
    // An exit closes the connections, so the leader dials again at once.
    cluster.kill(node, false);
    cluster.loseVolume(node);
    cluster.copies.boot(node, disk, node.name);
    later(DETECTION_MS, "look", elect);
  };
  const elect = (): void => {
    if (cluster.copies.has(node.name))
      violated("ID", `${node.name} lacks entries that it acknowledged, and still runs`);
    cluster.killForAWhile(leader, false, CLONE_MS);
    release();
    cluster.copies.boot(node, disk, node.name);
    later(CLONE_MS - POLL_INTERVAL_MS, "empty the volume", () => {
      cluster.copies.end(node.name);
      cluster.boot(node);
    });
  };
  restore();
  return false;
}
