import { decodeBatch } from "../../../server/src/codec/command-codec.ts";
import { Raft } from "../../../server/src/raft/index.ts";
import { after } from "../method-observer.ts";
import { currentWorld, type World } from "../world/world.ts";

/** The index of the entry that follows the first leader's no-op and configuration. */
const FIRST_COMMANDS_INDEX = 3;

const levels = new WeakMap<World, number>();

after(Raft.prototype, "propose", (_raft, [data], proposal) => {
  if (!proposal.accepted || proposal.index !== FIRST_COMMANDS_INDEX) return;
  const world = currentWorld();
  for (const { body } of decodeBatch(data, Number.POSITIVE_INFINITY).commands) {
    if (body.kind === "member") levels.set(world, Math.max(foundingLevel(world), body.clusterLevel ?? 0));
  }
});

/** Returns the highest feature level that a leader proposed as the first command of the cluster, or 0. */
export function foundingLevel(world: World): number {
  return levels.get(world) ?? 0;
}
