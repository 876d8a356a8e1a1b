import { OLDEST_LEVEL } from "#common/feature-levels";
import type { Node } from "../node/node.ts";
import {
  type CommandBody,
  type ErrorResult,
  type Fence,
  hasTtl,
  LOCKS_LEVEL,
  TIMES_LEVEL,
} from "../state-machine/index.ts";

/** The parts of a node that tell its cluster's feature level. */
export type LevelledNode = Pick<Node, "machine" | "memberList" | "readiness">;

/** Returns an error if the command needs a feature level that the cluster has not recorded. */
export function checkFeatureLevel(
  node: LevelledNode,
  body: CommandBody,
  fence?: Fence,
): ErrorResult | undefined {
  const { clusterLevel } = node.machine;
  const [feature, level = 0] = (clusterLevel >= LOCKS_LEVEL ? undefined : newFeatureOf(body, fence)) ?? [];
  if (clusterLevel >= level) return undefined;
  const needs = `${feature} needs feature level ${level}`;
  // An old state rises to the oldest level without waiting for any member.
  const older = level > OLDEST_LEVEL ? node.memberList.namesBelow(level) : [];
  // A node that has just started or been upgraded may be about to apply the level.
  if (older.length === 0 || clusterLevel === 0 || !node.readiness.ready) {
    const message = `${needs}, which this node has not seen yet: retry, or finish the upgrade of all members`;
    return { kind: "error", code: "OVERLOADED", message, revision: 0 };
  }
  const message = `${needs}: finish the upgrade, by starting the new version on ${older.join(", ")}`;
  return { kind: "error", code: "INVALID_ARGUMENT", message, revision: 0 };
}

/** Returns the newest feature that a command uses, and its level. */
function newFeatureOf(body: CommandBody, fence: Fence | undefined): [string, number] | undefined {
  if (body.kind === "put" && body.lock !== undefined) return ["a lock of this client", LOCKS_LEVEL];
  if (fence?.others !== undefined) return ["a fence of several locks", LOCKS_LEVEL];
  if (hasTtl(body)) return ["a put with a TTL", TIMES_LEVEL];
  if (body.kind === "grant" && body.restored?.endsWithKeys)
    return ["restoring a key with a TTL", TIMES_LEVEL];
  if (body.kind === "raise" && body.continues !== undefined) return ["recording a restore", TIMES_LEVEL];
  return undefined;
}
