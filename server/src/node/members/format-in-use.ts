import { levelOf } from "@quorate/common/feature-levels";
import type { Member } from "../../raft/index.js";
import type { StateMachine } from "../../state-machine/index.js";

/**
 * The newest command format that the state shows to be in use, as far as a released version may lack it; 1 if
 * it shows none.
 *
 * Invariant: what a format gave the cluster is never taken back. Each mark got into the state when every
 * member knew its format, and stays there. A node that joins later and does not know it cannot read the log
 * or a snapshot, and must not bring the others down to its version.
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
