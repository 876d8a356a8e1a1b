import type { ChangeLog } from "../keys/change-log.js";
import type { Key } from "../keys/key.js";

/**
 * Whether no key from `from` to before `end` was changed after `revision`, up to the change `lastSeq`; `end`
 * may be "" for none, and is undefined for one key. Looks at the recent changes from the last one back, some
 * tens of nanoseconds each. False, too, if the log no longer holds them all.
 */
export function isUnchangedSince(
  changeLog: ChangeLog,
  lastSeq: number,
  revision: number,
  from: Key,
  end: Key | undefined,
): boolean {
  // An import makes the window begin after it: its changes have revisions of the past.
  if (revision + 1 < changeLog.firstRevision) return false;
  for (let seq = lastSeq; seq > 0; seq -= 1) {
    const change = changeLog.bySeq(seq);
    if (change === undefined) return false;
    if (change.revision <= revision) return true;
    const { key } = change;
    if (end === undefined ? key === from : key >= from && (end === "" || key < end)) return false;
  }
  return true;
}
