import type { SimulatedNode } from "../cluster/simulated-node.js";
import { between } from "./links.js";
import { type Scene, touchable } from "./scene.js";

/** Minimum number of voters at which member removals could give both sides of a partition a majority. */
const VOTERS_MIN = 4;
/** Maximum number of leaders that are cut off one after another. */
const LEADERS_MAX = 3;

/**
 * Isolates the leader, alone or with a minority of the voters, and immediately requests that it remove one or
 * two voters on the other side. Repeats this with the next two leaders. Each side could become a majority of
 * its own configuration, unless membership changes are made one at a time, and only by a leader that has
 * committed in its term.
 */
export function contestedRemoval(scene: Scene): boolean {
  const { cluster, administration, random, options, later } = scene;
  const { leader } = cluster;
  if (leader === undefined || administration.busy || votersOf(scene, leader).length < VOTERS_MIN)
    return false;
  let release = (): void => undefined;
  let leadersLeft = LEADERS_MAX;
  let told = false;
  const cutOff = (next: SimulatedNode): void => {
    leadersLeft--;
    const voters = random.shuffled(votersOf(scene, next).filter((node) => node !== next));
    const companions = random.integer(0, Math.floor(voters.length / 2));
    const side = [next, ...voters.slice(0, companions)];
    const servers = touchable(scene);
    const healed = release;
    release = scene.network.block(
      between(
        side.map(({ name }) => name),
        servers.filter((node) => !side.includes(node)).map(({ name }) => name),
      ),
    );
    healed();
    const asked = administration.removeThrough(next, voters.slice(companions).slice(0, random.integer(1, 2)));
    if (asked && !told) scene.happened("contestedRemoval");
    told ||= asked;
    cluster.onNextLeader = leadersLeft > 0 ? cutOff : undefined;
  };
  cutOff(leader);
  later(random.between(2_000, 6_000) * options.tempo + 4 * options.electionTimeoutMs, "heal", () => {
    leadersLeft = 0;
    if (cluster.onNextLeader === cutOff) cluster.onNextLeader = undefined;
    release();
    administration.askAnybody();
  });
  return false;
}

/** The existing nodes that are voters in this node's newest configuration. */
function votersOf(scene: Scene, { view }: SimulatedNode): SimulatedNode[] {
  const { voters = [] } = view?.configuration() ?? {};
  return touchable(scene).filter(({ id }) => id !== undefined && voters.includes(id));
}
