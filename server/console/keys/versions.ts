import { type KeyEvent, numberOf } from "../api/messages.js";
import { call } from "../api/request.js";

/** Versions that are wanted at least, and kept at most. */
const WANTED = 20;
const KEPT = 200;
/** Revisions looked back over first: each further look goes sixteen times as far. */
const LOOK_BACK = 1_000;

interface HistoryResponse {
  readonly events?: readonly KeyEvent[];
  readonly more?: boolean;
}

/**
 * The latest versions of a key, the newest first: few keys are changed often, and those must not be read
 * whole.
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
