import type { SimulatedNode } from "../cluster/simulated-node.ts";
import type { DiskFaults } from "../disk/disk-faults.ts";
import { type DiskTimes, usualDisk } from "../disk/usual-disk.ts";
import type { World } from "../world/world.ts";
import { pickSome, type Scene, touchable } from "./scene.ts";

type ActiveFault = Partial<DiskFaults>;

/** The active faults of each disk, tracked so that clearing one leaves the others in effect. */
const activeFaults = new WeakMap<SimulatedNode, Set<ActiveFault>>();

/**
 * Temporarily adds these faults to one node's disk. Returns whether to count the fault now; per-write faults
 * are counted when they occur.
 */
export function failDisk(scene: Scene, fault: ActiveFault): boolean {
  const node = pickSome(touchable(scene), scene.random);
  if (node !== undefined) addDiskFault(scene, node, fault, scene.random.exponential(3_000));
  return node !== undefined && fault.slow !== undefined;
}

/**
 * Probabilities that all disks run low on space together, as identical disks would, and that one also fills
 * up.
 */
const ALL_LOW_SHARE = 0.5;
const FULL_SHARE = 0.3;

/** Makes one disk or all disks low on space, for long enough that every node learns of it. */
export function fillDisks(scene: Scene): boolean {
  const { random } = scene;
  const nodes = touchable(scene);
  const victims = random.chance(ALL_LOW_SHARE) ? nodes : random.shuffled(nodes).slice(0, 1);
  const ms = random.exponential(6_000);
  for (const node of victims) addDiskFault(scene, node, { lowOnSpace: true }, ms);
  const [first] = victims;
  if (first !== undefined && random.chance(FULL_SHARE)) addDiskFault(scene, first, { full: 0.05 }, ms);
  return first !== undefined;
}

function addDiskFault(scene: Scene, node: SimulatedNode, fault: ActiveFault, ms: number): void {
  const { options, later, happened, world } = scene;
  const held = activeFaults.get(node) ?? new Set();
  activeFaults.set(node, held);
  const change = (): void => {
    node.disk.faults = worst(usualDisk(options), held);
  };
  held.add(fault);
  node.disk.onFault = happened;
  change();
  later(ms, "disk mended", () => {
    held.delete(fault);
    change();
    if (![...held].some(({ slow }) => slow !== undefined)) unblockWrites(world, node);
  });
}

/** Clears all faults on the node's disk. */
export function mend(world: World, node: SimulatedNode, options: DiskTimes): void {
  activeFaults.delete(node);
  node.disk.faults = usualDisk(options);
  unblockWrites(world, node);
}

/**
 * Unblocks a process when a stall ends. A process that writes many times in one iteration, as at startup,
 * accumulates the delays of all those writes, which would outlast the stall.
 */
function unblockWrites(world: World, { process }: SimulatedNode): void {
  if (process?.alive === true) world.unblock(process);
}

/** Merges active faults, taking the highest rate or longest duration of each. */
function worst(usual: DiskFaults, held: Iterable<ActiveFault>): DiskFaults {
  const all = [usual, ...held];
  const highest = (measure: (faults: ActiveFault) => number | undefined): number =>
    Math.max(...all.map((each) => measure(each) ?? 0));
  return {
    crashBefore: highest(({ crashBefore }) => crashBefore),
    crashUnsynced: highest(({ crashUnsynced }) => crashUnsynced),
    crashAfter: highest(({ crashAfter }) => crashAfter),
    syncError: highest(({ syncError }) => syncError),
    full: highest(({ full }) => full),
    lowOnSpace: all.some(({ lowOnSpace }) => lowOnSpace === true),
    slow: highest(({ slow }) => slow),
    slowMsMin: highest(({ slowMsMin }) => slowMsMin),
    slowMsMax: highest(({ slowMsMax }) => slowMsMax),
    copyMsMax: highest(({ copyMsMax }) => copyMsMax),
    liesAboutSync: usual.liesAboutSync,
  };
}

/** Corrupts the state database, so that the node's next start fails. */
export function rotState({ disk }: SimulatedNode): void {
  if (disk.hasState) disk.decay({ kind: "state" });
  else disk.wipe();
}

/**
 * Destroys one node's data. Does nothing while another node awaits replacement, since the quorum could be
 * lost.
 */
export function destroy(scene: Scene, ruin: (node: SimulatedNode) => void): boolean {
  const { cluster, random, administration, later } = scene;
  const nodes = [...cluster.nodes.values()].filter(({ retired }) => !retired);
  if (nodes.some(({ damaged }) => damaged)) return false;
  const node = pickSome(nodes, random);
  if (node === undefined) return false;
  if (!administration.replaceLost(node)) return false;
  cluster.destroy(node, ruin);
  // If the node is restarted anyway, as an initial or a joining member, the cluster must reject it.
  if (random.chance(0.5)) node.joins = !node.joins;
  later(random.between(500, 3_000), "start without data", () => cluster.boot(node));
  return true;
}

/**
 * Milliseconds between checks for a leader. Short, because the log records the members two or three
 * milliseconds after the election.
 */
const LEADER_POLL_MS = 0.2;
/** Maximum milliseconds until the node that lost its disk is restarted. */
const BACK_MAX_MS = 200;
/** Milliseconds until an administrator replaces the member. */
const REPLACED_MIN_MS = 1_000;
const REPLACED_MAX_MS = 3_000;

/**
 * Wipes the disk of an initial member that has voted and follows the first leader, before the log records
 * that member. The node restarts as a joining node.
 */
export function loseDiskEarly(scene: Scene): void {
  const { cluster, random, administration, later, happened } = scene;
  const nodes = [...cluster.nodes.values()];
  // A node that knows no leader may still be waiting for the others to form the cluster.
  const isFormed = nodes.every(({ view }) => view !== undefined && view.leader !== 0);
  if (!isFormed) return later(LEADER_POLL_MS, "look", () => loseDiskEarly(scene));
  const node = random.pick(nodes.filter((each) => each !== cluster.leader));
  cluster.destroy(node, ({ disk }) => disk.wipe());
  node.joins = true;
  // Delay the replacement, or the node would be rejected merely for having been removed.
  const replace = (): void => {
    if (!administration.replaceLost(node)) later(REPLACED_MAX_MS, "replace", replace);
  };
  later(random.between(REPLACED_MIN_MS, REPLACED_MAX_MS), "replace", replace);
  later(random.between(1, BACK_MAX_MS), "join without data", () => cluster.boot(node));
  happened("wipe");
}
