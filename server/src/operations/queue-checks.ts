import { levelOf } from "@quorate/common/feature-levels";
import { checksEtcdQueue } from "../codec/etcd-queue-checks.js";
import type { Node } from "../node/node.js";
import type { CommandBody, ErrorResult, Fence } from "../state-machine/index.js";

/**
 * Rejects a fenced write, or a new entry in a lock's queue, that would overtake an etcd client, while the
 * cluster's feature level is too low for the log to carry that check. This node's state may lag, so an etcd
 * client that has only just queued can be missed.
 */
export function checkQueuesLocally(
  { machine, memberList }: Pick<Node, "machine" | "memberList">,
  body: CommandBody,
  fence: Fence | undefined,
): ErrorResult | undefined {
  if (fence === undefined && !checksEtcdQueue(body)) return undefined;
  return memberList.understands(levelOf("sharedLockQueue"))
    ? undefined
    : machine.checkEtcdQueues(body, fence);
}
