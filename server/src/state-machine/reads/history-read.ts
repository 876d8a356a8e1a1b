import type { Change } from "../keys/entry.ts";
import type { Key } from "../keys/key.ts";
import type { Mvcc } from "../keys/mvcc.ts";
import { reject } from "../results/rejection.ts";
import type { ErrorResult } from "../results/result.ts";
import { checkRevision } from "./range-read.ts";

/** Selects the changes of a key at revisions `from` to `to`, both included. */
export interface HistoryRange {
  readonly key: Key;
  /** 0 for the oldest change that is retained. */
  readonly from: number;
  /** 0 for the current revision. */
  readonly to: number;
}

/**
 * Returns a key's changes, oldest first, without `previous`. They are fetched lazily, so iterate before the
 * store changes again. Fails with COMPACTED if part of the range is compacted, or FUTURE_REVISION if it ends
 * after the current revision.
 */
export function readHistory(mvcc: Mvcc, { key, from, to }: HistoryRange): Iterable<Change> | ErrorResult {
  const last = to === 0 ? mvcc.revision : to;
  const rejection = checkRevision(mvcc, to === 0 ? 0 : last);
  if (rejection !== undefined) return rejection;
  if (from < 0) return reject("INVALID_ARGUMENT", "the revision must not be negative");
  if (from !== 0 && from < mvcc.compactedRevision) return checkRevision(mvcc, from) ?? [];
  return mvcc.readChanges(key, from, last);
}
