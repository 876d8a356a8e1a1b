import type { Entry } from "./keys/entry.ts";
import { isNamedAfterLease, markerOf } from "./keys/etcd-contenders.ts";
import type { Key } from "./keys/key.ts";
import type { Mvcc } from "./keys/mvcc.ts";
import { loaded } from "./keys/stored-entry.ts";
import type { RangeResult } from "./results/result.ts";

// Invariant: an entry stays in the queue of a lock or election until it is deleted.
//
// An etcd client's queue entry is recognized by its name, which is its lease ID. If its lease changes, as
// with clientv3's ResumeElection, it would look like an ordinary key such as `/workers/1`. So a marker is
// written at the same revision: an internal key, which is replicated, stored and compacted like any other.

/**
 * Adds or removes the queue marker of a key that was just changed. `isQueued` says that an imported key was a
 * lock queue entry in its source store.
 */
export function updateQueueMarker(mvcc: Mvcc, key: Key, previous: Entry | undefined, isQueued = false): void {
  const before = previous && existingMarker(mvcc, previous, mvcc.revision);
  const wasQueued = previous !== undefined && (before !== undefined || isNamedAfterLease(previous));
  if (!wasQueued && !isQueued) return;
  const entry = mvcc.get(key);
  const stays = entry !== undefined && (isQueued || entry.createRevision === previous?.createRevision);
  const after = stays && !isNamedAfterLease(entry) ? markerOf(entry) : undefined;
  if (before === after) return;
  if (before !== undefined) mvcc.delete(before);
  if (after !== undefined) mvcc.put(after, "", 0);
}

/** Sets `queued` on the entries that had a marker at `revision`, which is 0 for the current one. */
export function withQueuedFlags(mvcc: Mvcc, result: RangeResult, revision: number): RangeResult {
  if (!mvcc.etcdContenders.mayHaveMarkers) return result;
  const entries = result.entries.map((found) =>
    found.entry && existingMarker(mvcc, found.entry, revision || mvcc.revision)
      ? { ...found, entry: { ...loaded(found.entry), queued: true as const } }
      : found,
  );
  return { ...result, entries };
}

function existingMarker(mvcc: Mvcc, entry: Entry, revision: number): Key | undefined {
  const marker = mvcc.etcdContenders.mayHaveMarkers ? markerOf(entry) : undefined;
  return marker !== undefined && mvcc.existsAt(marker, revision) ? marker : undefined;
}
