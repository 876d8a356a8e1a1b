import { argument, call, options } from "../arguments/call.ts";
import { fieldsOf, optionsOf } from "../arguments/option-reader.ts";
import { callOptions } from "../arguments/parameters.ts";
import { absolutePath, flag, positiveNumber, text } from "../arguments/readers.ts";
import { leaseIdReader, mutationOptions } from "../kv/option-readers.ts";
import type { LeaseStatusOptions, SavedLease, SaveLeasesOptions } from "./leases.ts";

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
