import { type Digest, ENTRY_TAG } from "../hash.ts";
import type { Entry } from "./entry.ts";

/** Computes what a current version adds to the state hash. */
export function digestEntry(digest: Digest, entry: Entry): void {
  digest.start(ENTRY_TAG);
  digest.text(entry.key);
  digest.value(entry.value);
  digest.number(entry.createRevision);
  digest.number(entry.modRevision);
  digest.number(entry.version);
  digest.leaseId(entry.lease);
  if (entry.timeMs !== undefined) digest.number(entry.timeMs);
  if (entry.ttlMs !== undefined) digest.number(entry.ttlMs);
  if (entry.deadlineMs !== undefined) digest.number(entry.deadlineMs);
  if (entry.user !== undefined) digest.text(entry.user);
  digest.finish();
}
