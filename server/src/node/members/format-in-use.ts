import { levelOf } from "@quorate/common/feature-levels";
import type { Member } from "../../raft/index.js";
import type { StateMachine } from "../../state-machine/index.js";

/**
 * The newest command format that the state shows to be in use, among those that a released version may lack;
 * 1 if none.
 *
 * Invariant: the cluster's format never decreases. Each marker entered the state when every member supported
 * its format, and stays there. An older node that joins later cannot read the log or a snapshot, and must not
 * downgrade the others.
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
