import { levelOf } from "@quorate/common/feature-levels";
import type { Member } from "../../raft/index.js";
import type { StateMachine } from "../../state-machine/index.js";

/**
 * The newest command format whose use is visible in the state, considering only formats that some released
 * version lacks; 1 if none.
 *
 * Invariant: the cluster's format never decreases. The data that reveals a format was written when every
 * member supported that format, and stays in the state. An older node that joins later cannot read the log or
 * a snapshot, and must not downgrade the others.
 */
export function formatInUse(
  machine: Pick<StateMachine, "member" | "auth" | "historyId" | "clusterLevel" | "hasRandomLeaseIds">,
  members: readonly Member[],
): number {
  if (machine.clusterLevel > 0) return machine.clusterLevel;
  if (machine.hasRandomLeaseIds) return levelOf("leaseIds");
  if (members.some(({ id }) => machine.member(id)?.placement !== undefined)) return levelOf("placement");
  if (machine.auth.isOn) return levelOf("users");
  return machine.historyId === "" ? 1 : levelOf("historyId");
}
