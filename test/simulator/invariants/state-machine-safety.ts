import type { LogEntry } from "../../../server/src/raft/index.ts";
import { sameContents } from "./log-matching.ts";
import { violated } from "./violation.ts";

/**
 * Checks state machine safety (SMS): all nodes apply the same entry at each index (Raft paper, figure 3).
 * `first` is the entry that was first applied at this index.
 */
export function checkStateMachineSafety(nodeId: number, first: LogEntry, entry: LogEntry): void {
  if (first.term === entry.term && sameContents(first, entry)) return;
  violated("SMS", `node ${nodeId} applies another entry ${entry.index} than the first node did`, {
    node: nodeId,
    index: entry.index,
    terms: [first.term, entry.term],
    kinds: [first.kind, entry.kind],
  });
}
