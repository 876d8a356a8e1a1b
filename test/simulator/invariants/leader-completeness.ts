import type { NodeView } from "../observation.ts";
import type { CommittedLog } from "./committed-log.ts";
import { violated } from "./violation.ts";

/**
 * Leader completeness (LC): an entry committed in one term is in the log of every leader of a later term.
 * Given log matching, checking the last such entry is sufficient. Entries committed in a term after the
 * leader's own are ignored, because such a leader was elected by delayed votes and cannot commit anything.
 */
export function checkLeaderCompleteness(leader: NodeView, committed: CommittedLog): void {
  const last = committed.before(leader.term);
  if (last === undefined || last.index < leader.firstIndex) return;
  const term = leader.termAt(last.index);
  if (term === last.term) return;
  violated(
    "LC",
    `node ${leader.id} leads term ${leader.term} without entry ${last.index}, committed in term ${last.committerTerm}`,
    { node: leader.id, leaderTerm: leader.term, ...last, found: term, lastIndex: leader.lastIndex },
  );
}
