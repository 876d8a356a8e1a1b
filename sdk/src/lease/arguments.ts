import { argument, call, options } from "../arguments/call.js";
import { fieldsOf, optionsOf } from "../arguments/option-reader.js";
import { callOptions } from "../arguments/parameters.js";
import { absolutePath, flag, positiveNumber, text } from "../arguments/readers.js";
import { leaseIdReader, mutationOptions } from "../kv/option-readers.js";
import type { LeaseStatusOptions, SavedLease, SaveLeasesOptions } from "./leases.js";

/** Validates a lease ID argument. */
export const leaseId = argument("id", leaseIdReader);

/** Validates a lease from a backup. */
export const savedLease = fieldsOf<SavedLease>({
  id: leaseIdReader,
  ttlMs: positiveNumber,
  remainingMs: positiveNumber,
  user: text,
  endsWithKeys: (given) => given !== undefined && flag(given),
});

/** Validates the options of `saveLeases`. */
export const saveLeasesOptions = optionsOf<SaveLeasesOptions>({
  ...callOptions.readers,
  limit: positiveNumber,
  after: leaseIdReader,
});

/** Argument validators for the methods of `Lease`. */
export const leaseCalls = { revoke: call("revoke", options(mutationOptions)) };

/** Validates the options of `leaseStatus`. */
export const leaseStatusOptions = optionsOf<LeaseStatusOptions>({
  ...callOptions.readers,
  lockEntry: absolutePath,
});
