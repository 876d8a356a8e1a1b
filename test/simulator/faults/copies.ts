import type { SimulatedNode } from "../cluster/simulated-node.ts";
import { SimulatedDisk } from "../disk/simulated-disk.ts";
import { pickSome, type Scene, touchable } from "./scene.ts";

/** Milliseconds between checks that every node has recorded the restart of the original. */
const POLL_INTERVAL_MS = 50;
/** Maximum number of checks before giving up. */
const POLLS_MAX = 100;
/** How often a process is started on the copied directory, simulating a supervisor's retries. */
const STARTS = 3;

/** Clusters in which a process on a copied data directory is running or scheduled. */
const withCopy = new WeakSet<Scene["cluster"]>();

/**
 * Copies a stopped node's directory, and restarts the node. Once every other node has recorded that restart,
 * the copy is started: next to the node, like a cloned machine, or in its place, like an old backup restored
 * after a disk loss. The copy's record of its votes is stale, so every node must reject its messages.
 *
 * If it started earlier, it would be indistinguishable from the original. Only one copy runs at a time: with
 * stale peer records, a copy of one node would accept a copy of another as the newest incarnation, and order
 * the real node to stop.
 */
export function copyDirectory(scene: Scene): boolean {
  const { cluster, random, options, later } = scene;
  const node = pickSome(
    touchable(scene).filter(({ leaving, damaged, view }) => !leaving && !damaged && view !== undefined),
    random,
  );
  const id = node?.id;
  if (node === undefined || id === undefined || withCopy.has(cluster)) return false;
  withCopy.add(cluster);
  cluster.kill(node, false);
  const disk = new SimulatedDisk({ root: node.disk.root, random: random.fork(cluster.boots).next });
  disk.copyOf(node.disk);
  const { joins, peerPort } = node;
  const starts = startsOf(disk);
  cluster.boot(node);
  let looks = 0;
  const poll = (): void => {
    // If the node has moved, its old address, which the copy would use, may belong to another node by now.
    if (node.retired || node.joins !== joins || node.peerPort !== peerPort || looks++ > POLLS_MAX) {
      withCopy.delete(cluster);
      return;
    }
    if (!isNoted(scene, node, starts)) return later(POLL_INTERVAL_MS, "look", poll);
    bring(scene, node, disk);
  };
  later(POLL_INTERVAL_MS * options.tempo, "look", poll);
  return false;
}

/** Repeatedly starts a process on the copied data directory. */
function bring(scene: Scene, node: SimulatedNode, disk: SimulatedDisk): void {
  const { cluster, random, administration, later, happened } = scene;
  const others = [...cluster.nodes.values()].filter(({ retired }) => !retired);
  const isLost =
    random.chance(0.5) && !others.some(({ damaged }) => damaged) && administration.replaceLost(node);
  if (isLost) cluster.destroy(node, ({ disk: lost }) => lost.wipe());
  const host = isLost ? node.name : `${node.name}-copy`;
  happened("copy");
  let starts = 0;
  const start = (): void => {
    cluster.copies.boot(node, disk, host);
    later(random.between(500, 3_000), "start the copy", ++starts < STARTS ? start : ended);
  };
  const ended = (): void => {
    if (cluster.copies.has(host)) later(POLL_INTERVAL_MS, "look", ended);
    else withCopy.delete(cluster);
  };
  start();
}

/**
 * Whether every node that the copy might contact has accepted a message from a later incarnation than the
 * copied one. Reading the node's file is not enough: after a failed sync, it may hold a record that the node
 * is not using.
 */
function isNoted(
  { cluster, acceptedIncarnation }: Scene,
  { id, name }: SimulatedNode,
  copied: number,
): boolean {
  return [...cluster.nodes.values()].every(
    (other) =>
      other.name === name ||
      other.retired ||
      other.damaged ||
      acceptedIncarnation(other.id ?? 0, id ?? 0) > copied,
  );
}

/** Returns the number of times a process has started on the disk's data directory. */
function startsOf(disk: SimulatedDisk): number {
  return Number(fieldOf(disk, "identity.json", "starts") ?? 0);
}

function fieldOf(disk: SimulatedDisk, file: string, field: string): unknown {
  const bytes = disk.volume.find(`${disk.root}/${file}`)?.bytes;
  if (bytes === undefined) return undefined;
  const found: unknown = JSON.parse(Buffer.from(bytes).toString("utf8"));
  return typeof found === "object" && found !== null ? new Map(Object.entries(found)).get(field) : undefined;
}
