import { type KeyEvent, numberOf } from "../api/messages.js";
import { call } from "../api/request.js";

/** The target and the maximum number of versions to load. */
const WANTED = 20;
const KEPT = 200;
/** The size of the first revision window to search. Each further window is sixteen times larger. */
const LOOK_BACK = 1_000;

interface HistoryResponse {
  readonly events?: readonly KeyEvent[];
  readonly more?: boolean;
}

/**
 * Loads the latest versions of a key, newest first, without reading the whole history of a frequently changed
 * key.
 */
export async function latestVersions(path: string): Promise<readonly KeyEvent[]> {
  const { revision, compactedRevision } = await call<{ revision?: string; compactedRevision?: string }>(
    "Cluster/status",
  );
  const to = numberOf(revision);
  const oldest = numberOf(compactedRevision);
  for (let back = LOOK_BACK; ; back *= 16) {
    const first = Math.max(oldest, to - back);
    let from = first;
    let events: readonly KeyEvent[] = [];
    for (;;) {
      const page = await call<HistoryResponse>("KV/history", {
        path,
        fromRevision: from,
        toRevision: to,
        limit: KEPT,
      });
      events = [...events, ...(page.events ?? [])].slice(-KEPT);
      const last = events.at(-1);
      if (page.more !== true || last === undefined) break;
      from = numberOf(last.entry.modRevision) + 1;
    }
    if (events.length >= WANTED || first === oldest) return events.toReversed();
  }
}
