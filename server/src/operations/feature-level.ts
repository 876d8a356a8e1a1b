import type { Node } from "../node/node.js";
import { type CommandBody, type ErrorResult, hasTtl, TIMES_LEVEL } from "../state-machine/index.js";

/** The parts of a node that tell its cluster's feature level. */
export type LevelledNode = Pick<Node, "machine" | "memberList" | "readiness">;

/** Returns an error if the command needs a feature level that the cluster has not recorded. */
export function checkFeatureLevel(node: LevelledNode, body: CommandBody): ErrorResult | undefined {
  const { clusterLevel } = node.machine;
  const feature = clusterLevel >= TIMES_LEVEL ? undefined : newFeatureOf(body);
  if (feature === undefined) return undefined;
  const needs = `${feature} needs feature level ${TIMES_LEVEL}`;
  const older = node.memberList.namesBelow(TIMES_LEVEL);
  // A node that has just started or been upgraded may be about to apply the level.
  if (older.length === 0 || clusterLevel === 0 || !node.readiness.ready) {
    const message = `${needs}, which this node has not seen yet: retry, or finish the upgrade of all members`;
    return { kind: "error", code: "OVERLOADED", message, revision: 0 };
  }
  const message = `${needs}: finish the upgrade, by starting the new version on ${older.join(", ")}`;
  return { kind: "error", code: "INVALID_ARGUMENT", message, revision: 0 };
}

function newFeatureOf(body: CommandBody): string | undefined {
  if (hasTtl(body)) return "a put with a TTL";
  if (body.kind === "grant" && body.restored?.endsWithKeys) return "restoring a key with a TTL";
  if (body.kind === "raise" && body.continues !== undefined) return "recording a restore";
  return undefined;
}
