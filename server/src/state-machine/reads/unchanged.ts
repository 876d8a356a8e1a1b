import type { ChangeLog } from "../keys/change-log.ts";
import type { Key } from "../keys/key.ts";

/**
 * Whether no key in [`from`, `end`) changed after `revision`, up to the change `lastSeq`. `end` is "" for no
 * upper bound, and undefined for a single key. Scans the change log backwards, at tens of nanoseconds per
 * change. Also returns false if the log no longer covers that period.
 */
export function isUnchangedSince(
  changeLog: ChangeLog,
  lastSeq: number,
  revision: number,
  from: Key,
  end: Key | undefined,
): boolean {
  // This also detects imports, whose changes have old revisions: the change log restarts after an import.
  if (!changeLog.hasAllAfter(revision)) return false;
  for (let seq = lastSeq; seq > 0; seq -= 1) {
    const change = changeLog.bySeq(seq);
    if (change === undefined) return false;
    if (change.revision <= revision) return true;
    const { key } = change;
    if (end === undefined ? key === from : key >= from && (end === "" || key < end)) return false;
  }
  return true;
}
