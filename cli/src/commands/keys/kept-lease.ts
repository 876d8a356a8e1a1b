import type { Entry, LeaseId } from "#sdk";

/** Returns the put options that keep a key attached to its current lease, if any. */
export function keptLease(entry: Entry | undefined): { readonly lease?: LeaseId } {
  return entry === undefined || entry.lease === 0 ? {} : { lease: entry.exactLease ?? entry.lease };
}
