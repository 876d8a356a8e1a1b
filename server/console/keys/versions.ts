import { type Entry, type KeyEvent, numberOf, type Status } from "../api/messages.ts";
import { call } from "../api/request.ts";

/** The target and the maximum number of versions to load. */
const WANTED = 20;
const KEPT = 200;
/** The size of the first revision window to search. Each further window is sixteen times larger. */
const LOOK_BACK = 1_000;

interface HistoryResponse {
  readonly events?: readonly KeyEvent[];
  readonly more?: boolean;
}

/** A page of a key's history. */
export interface Versions {
  /** Newest first. */
  readonly events: readonly KeyEvent[];
  /** The newest revision of the next page. Pages overlap by one version, so that each change has its diff. */
  readonly older: number | undefined;
  /** Whether compaction has removed versions before the last page, or may have. */
  readonly isCompacted: boolean;
}

/**
 * Loads the versions of a key up to a revision, 0 for the latest, without reading the whole history of a
 * frequently changed key.
 */
export async function versionsUpTo(path: string, revision: number): Promise<Versions> {
  const status = await call<Status>("Cluster/status");
  const to = revision || numberOf(status.revision);
  const compacted = numberOf(status.compactedRevision);
  for (let back = LOOK_BACK; ; back *= 16) {
    const from = Math.max(compacted, to - back);
    const { events, isCut } = await lastEvents(path, from, to);
    const oldest = events.at(-1)?.entry;
    // Only a wider search tells whether the key had an earlier life before its version 1.
    if (isCut || (from > compacted && events.length >= WANTED && oldest?.version !== "1")) {
      return { events, older: numberOf(oldest?.modRevision), isCompacted: false };
    }
    if (from === compacted) return await withOldest(path, events, compacted);
  }
}

/** The last events in a range of revisions, newest first, and whether the range has more. */
async function lastEvents(path: string, from: number, toRevision: number) {
  let events: readonly KeyEvent[] = [];
  let total = 0;
  for (let fromRevision = from, more = true; more;) {
    const page = await call<HistoryResponse>("KV/history", { path, fromRevision, toRevision, limit: KEPT });
    total += page.events?.length ?? 0;
    events = [...events, ...(page.events ?? [])].slice(-KEPT);
    fromRevision = numberOf(events.at(-1)?.entry.modRevision) + 1;
    more = page.more === true;
  }
  return { events: events.toReversed(), isCut: total > KEPT };
}

/** Adds the version that was current at the compacted revision. It is kept, but is no longer an event. */
async function withOldest(path: string, later: readonly KeyEvent[], compacted: number): Promise<Versions> {
  if (compacted === 0) return { events: later, older: undefined, isCompacted: false };
  const { entry } = await call<{ entry?: Entry }>("KV/get", { path, revision: compacted });
  const isMissing = entry !== undefined && entry.modRevision !== later.at(-1)?.entry.modRevision;
  const events = isMissing ? [...later, { kind: "EVENT_KIND_PUT", entry } as const] : later;
  return { events, older: undefined, isCompacted: events.at(-1)?.entry.version !== "1" };
}
