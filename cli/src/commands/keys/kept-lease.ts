import type { Entry, LeaseId } from "@quorate/sdk";

/** The put option that keeps a key on its present lease, if any. */
export function keptLease(entry: Entry | undefined): { readonly lease?: LeaseId } {
  return entry === undefined || entry.lease === 0 ? {} : { lease: entry.exactLease ?? entry.lease };
}
