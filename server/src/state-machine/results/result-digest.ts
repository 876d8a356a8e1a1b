import type { Digest } from "../hash.ts";
import type { Entry } from "../keys/entry.ts";
import type { Result } from "./result.ts";

/**
 * Hashes a retained result, so that nodes that would respond differently to a retry have different hashes. An
 * entry's revisions stand in for its value, time and TTL, which they determine. Error messages are excluded, since their
 * wording may differ between versions.
 */
export function feedResult(digest: Digest, result: Result): void {
  digest.text(result.kind);
  switch (result.kind) {
    case "error":
      digest.text(result.code);
      digest.number(result.revision);
      return;
    case "put":
      digest.number(result.revision);
      digest.text(result.key);
      feedEntry(digest, result.previous);
      if (result.lease !== undefined) digest.number(result.lease);
      if (result.holdsLock !== undefined) digest.number(result.holdsLock ? 1 : 0);
      return;
    case "delete":
      digest.number(result.revision);
      digest.number(result.deleted);
      digest.number(result.previous.length);
      for (const entry of result.previous) feedEntry(digest, entry);
      return;
    case "txn":
      digest.number(result.succeeded ? 1 : 0);
      digest.number(result.revision);
      digest.number(result.results.length);
      for (const part of result.results) feedResult(digest, part);
      return;
    case "range":
      digest.number(result.revision);
      digest.number(result.count);
      digest.number(result.more ? 1 : 0);
      digest.number(result.entries.length);
      for (const { key, entry, childCount } of result.entries) {
        digest.text(key);
        digest.number(childCount ?? 0);
        feedEntry(digest, entry);
      }
      return;
    case "grant":
      digest.leaseId(result.lease);
      digest.number(result.ttlMs);
      return;
    case "done":
      digest.number(result.revision);
      return;
  }
}

function feedEntry(digest: Digest, entry: Entry | undefined): void {
  digest.number(entry === undefined ? 0 : entry.modRevision);
  if (entry === undefined) return;
  digest.text(entry.key);
  digest.number(entry.createRevision);
  digest.number(entry.version);
  digest.leaseId(entry.lease);
  digest.number(entry.value.length);
  if (entry.user !== undefined) digest.text(entry.user);
}
