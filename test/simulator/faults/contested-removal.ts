import { Administration } from "../../../server/src/node/members/administration.ts";
import type { SimulatedNode } from "../cluster/simulated-node.ts";
import { before } from "../method-observer.ts";
import { currentProcess } from "../world/world.ts";
import { between } from "./links.ts";
import { type Scene, touchable } from "./scene.ts";

/** Minimum number of voters at which member removals could give both sides of a partition a majority. */
const VOTERS_MIN = 4;
/** Maximum number of leaders that are cut off one after another. */
const LEADERS_MAX = 3;
/** Maximum milliseconds for which the partition waits for the requests to reach the leader. */
const ADMISSION_MAX_MS = 500;
/** The share of leaders at which two administrators request the same removal. */
const SAME_REMOVAL_SHARE = 0.3;

/** For each process, the listener for a membership change that it has admitted. */
const admissionListeners = new WeakMap<object, () => void>();
before(Administration.prototype, "change", () => admissionListeners.get(currentProcess())?.());

/**
 * Requests that the leader remove one or two voters, and separates it from them, alone or with a minority of
 * the voters. Repeats this with the next two leaders. Each side could become a majority of its own
 * configuration, unless membership changes are made one at a time, and only by a leader that has committed in
 * its term.
 *
 * A node confirms its quorum before it admits an administrator's call, so a leader that is already cut off
 * would append nothing. The partition therefore begins as soon as the leader has admitted the requests.
 */
export function contestedRemoval(scene: Scene): boolean {
  const { cluster, administration, random, options, later } = scene;
  const { leader } = cluster;
  if (leader === undefined || administration.busy || votersOf(scene, leader).length < VOTERS_MIN)
    return false;
  let release = (): void => undefined;
  let leadersLeft = LEADERS_MAX;
  let isHealed = false;
  let told = false;
  const cutOff = (side: readonly SimulatedNode[]): void => {
    if (isHealed) return;
    const others = touchable(scene).filter((node) => !side.includes(node));
    const healed = release;
    release = scene.network.block(
      between(
        side.map(({ name }) => name),
        others.map(({ name }) => name),
      ),
    );
    healed();
    cluster.onNextLeader = leadersLeft > 0 ? contest : undefined;
  };
  const contest = (next: SimulatedNode): void => {
    leadersLeft--;
    const voters = random.shuffled(votersOf(scene, next).filter((node) => node !== next));
    const companions = voters.splice(0, random.integer(0, Math.max(0, Math.floor((voters.length - 1) / 2))));
    const removed = random.chance(SAME_REMOVAL_SHARE)
      ? voters.slice(0, 1).flatMap((node) => [node, node])
      : voters.slice(0, random.pick([1, 2, 2]));
    const requests = administration.removeThrough(next, removed);
    if (requests > 0 && !told) scene.happened("contestedRemoval");
    told ||= requests > 0;
    afterAdmissions(scene, next, requests, () => cutOff([next, ...companions]));
  };
  contest(leader);
  later(random.between(2_000, 6_000) * options.tempo + 4 * options.electionTimeoutMs, "heal", () => {
    isHealed = true;
    if (cluster.onNextLeader === contest) cluster.onNextLeader = undefined;
    release();
    administration.askAnybody();
  });
  return false;
}

/** Calls `run` once: when the node has admitted `count` membership changes, or has had the time for that. */
function afterAdmissions(scene: Scene, { process }: SimulatedNode, count: number, run: () => void): void {
  if (process === undefined || count === 0) return run();
  const { world, later } = scene;
  const untilMs = world.nowMs + ADMISSION_MAX_MS;
  let left = count;
  let hasRun = false;
  const runOnce = (): void => {
    if (!hasRun) run();
    hasRun = true;
  };
  admissionListeners.set(process, () => {
    if (--left === 0 && world.nowMs < untilMs) later(0, "cut off", runOnce);
  });
  later(ADMISSION_MAX_MS, "cut off", runOnce);
}

/** The existing nodes that are voters in this node's newest configuration. */
function votersOf(scene: Scene, { view }: SimulatedNode): SimulatedNode[] {
  const { voters = [] } = view?.configuration() ?? {};
  return touchable(scene).filter(({ id }) => id !== undefined && voters.includes(id));
}
