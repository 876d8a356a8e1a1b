import type { Change, ErrorResult, HistoryRange, StateMachine } from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import { ENTRY_OVERHEAD_BYTES, ResponseBudget } from "./response-budget.ts";

/** Changes of a key, the oldest first. */
export interface HistoryPage {
  readonly kind: "history";
  /** The store's revision when they were read. */
  readonly revision: number;
  readonly changes: readonly Change[];
  readonly more: boolean;
}

/**
 * As many changes as fit in one response, at most `limit` (0 for no such limit), but at least one. Old
 * versions are read from disk one by one.
 */
export function historyPage(
  machine: Pick<StateMachine, "history" | "revision">,
  range: HistoryRange,
  limit: number,
): HistoryPage | ErrorResult {
  const found = machine.history(range);
  if ("kind" in found) return found;
  const max =
    limit === 0 ? operationBounds.historyVersionsMax : Math.min(limit, operationBounds.historyVersionsMax);
  const byteBudget = new ResponseBudget();
  const changes: Change[] = [];
  let more = false;
  for (const change of found) {
    const bytes = changeBytes(change);
    more = changes.length >= max || (!byteBudget.take(bytes) && changes.length > 0);
    if (more) break;
    changes.push(change);
  }
  return { kind: "history", revision: machine.revision, changes, more };
}

/** The size of a page in a response, in bytes. */
export function historyBytes({ changes }: HistoryPage): number {
  return changes.reduce((sum, change) => sum + changeBytes(change), 0);
}

function changeBytes({ key, entry }: Change): number {
  return key.length + (entry?.value.length ?? 0) + ENTRY_OVERHEAD_BYTES;
}
