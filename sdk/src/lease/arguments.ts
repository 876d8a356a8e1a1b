import { argument, call, options } from "../arguments/call.js";
import { fieldsOf } from "../arguments/option-reader.js";
import { positiveNumber, text } from "../arguments/readers.js";
import { leaseIdReader, mutationOptions } from "../kv/option-readers.js";
import type { SavedLease } from "./leases.js";

/** Validates a lease ID argument. */
export const leaseId = argument("id", leaseIdReader);

/** Validates a lease from a backup. */
export const savedLease = fieldsOf<SavedLease>({
  id: leaseIdReader,
  ttlMs: positiveNumber,
  remainingMs: positiveNumber,
  user: text,
});

/** Argument validators for the methods of `Lease`. */
export const leaseCalls = { revoke: call("revoke", options(mutationOptions)) };
