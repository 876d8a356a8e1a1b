import { BadArgument, unexpected } from "../arguments/bad-argument.ts";
import {
  condition,
  consistent,
  fieldsOf,
  type Misplaced,
  type OptionReader,
  optionsOf,
} from "../arguments/option-reader.ts";
import { callOptions } from "../arguments/parameters.ts";
import {
  durationUpTo,
  flag,
  historyId,
  listOf,
  oneOf,
  optional,
  positiveNumber,
  type Reader,
  readAt,
  text,
  wholeNumber,
} from "../arguments/readers.ts";
import { bounds } from "../bounds.ts";
import { propertyOf } from "../errors/property.ts";
import type { HistoryOptions } from "./history.ts";
import { isLeaseIdText, type LeaseId } from "./lease-id.ts";
import { noFence } from "./missing-lock.ts";
import type {
  DeleteFields,
  DeleteOptions,
  GetOptions,
  JointOwnership,
  LeaseChoice,
  ListOptions,
  MutationOptions,
  Ownership,
  PutFields,
  PutOptions,
} from "./options.ts";
import type { WalkOptions } from "./walk.ts";

// One reader for the options of each call. The compiler checks that it covers every option of its interface.

/** Accepts a lock, a leadership, or any object with the fields of `Ownership`. Other fields are ignored. */
export const ownership: Reader<Ownership> = fieldsOf<Ownership>({
  key: text,
  token: positiveNumber,
  shared: optional(flag),
});

/** Validates a list of at least one lock. */
export function someLocks<Lock>(lock: Reader<Lock>): Reader<Lock[]> {
  return (value) => {
    const locks = listOf(lock, bounds.lockedKeysMax)(value);
    if (locks.length === 0) throw new BadArgument("expected at least one lock, got none");
    return locks;
  };
}

const jointOwnership = fieldsOf<JointOwnership>({ locks: someLocks(ownership) });

/** Accepts an ownership, or the result of `lockAll`. */
export const fence: Reader<Ownership | JointOwnership> = (value) =>
  propertyOf(value, "locks") === undefined ? ownership(value) : jointOwnership(value);

/** Validates a lease ID. */
export const leaseIdReader: Reader<LeaseId> = (value) =>
  isLeaseIdText(value) ? value : positiveNumber(value);

/** Validates the `lease` option: an ID, a `Lease` (replaced by its ID), or "session". */
export const leaseChoice: Reader<LeaseChoice | LeaseId> = (value) => {
  if (value === "session" || isLeaseIdText(value)) return value;
  if (typeof value === "object" && value !== null && "id" in value) {
    if ("exactId" in value && isLeaseIdText(value.exactId)) return value.exactId;
    return readAt(positiveNumber, value.id, ".id");
  }
  if (typeof value !== "number") throw unexpected('a lease\'s id, a Lease, or "session"', value);
  return wholeNumber(value);
};

const reading = {
  ...callOptions.readers,
  consistency: oneOf("linearizable", "serializable"),
  revision: wholeNumber,
  minRevision: wholeNumber,
  history: historyId,
};

export const getOptions = optionsOf<GetOptions>({ ...reading, keysOnly: flag });

// A limit of 0 selects the server's default.
const listing = { recursive: flag, limit: wholeNumber, after: text, keysOnly: flag };
export const listOptions = optionsOf<ListOptions>({ ...reading, ...listing });
export const txnListOptions = optionsOf<
  Pick<ListOptions, "recursive" | "limit" | "after" | "keysOnly" | "revision">
>({ ...listing, revision: wholeNumber });
export const txnGetOptions = optionsOf<{ readonly revision?: number | undefined }>({ revision: wholeNumber });
export const walkOptions = optionsOf<WalkOptions>({ ...reading, keysOnly: flag });
export const historyOptions = optionsOf<HistoryOptions>({
  ...callOptions.readers,
  fromRevision: wholeNumber,
  toRevision: wholeNumber,
  history: historyId,
});

export const mutationOptions = optionsOf<MutationOptions>({
  ...callOptions.readers,
  fence: condition(
    (value) => (value === null ? noFence() : fence(value)),
    "check that the lock was acquired, or omit the option",
  ),
});

const ifModRevision = condition(
  wholeNumber,
  "write `entry?.modRevision ?? 0`, where 0 means that the key does not exist, or omit the option",
);

/** The options of a single write that no part of a transaction has. */
export const notInTxn: Misplaced = new Map([
  ["fence", "pass it to the outermost `txn` or `transact`"],
  ["ifModRevision", "add `compare.modRevision(path).equals(revision)` to the `compares` of `txn`"],
]);

/** Validates the options that decide when a key ends. `withOneLease` checks their combination. */
export const lifetime = { lease: leaseChoice, ttlMs: durationUpTo(bounds.keyTtlMaxMs) };

/** Makes a reader of a put's options reject `ttlMs` together with `lease`. */
export function withOneLease<Options extends PutFields>(
  reader: OptionReader<Options>,
): OptionReader<Options> {
  return consistent(reader, ({ ttlMs, lease }) => {
    if (ttlMs !== undefined && lease !== undefined) {
      throw new BadArgument("give either `ttlMs` or `lease`, not both: a key has only one lease");
    }
  });
}

const putting = { ...lifetime, sequential: flag, returnPrevious: flag };
export const putFields = withOneLease(optionsOf<PutFields>(putting, notInTxn));
export const putOptions = withOneLease(
  optionsOf<PutOptions>({ ...mutationOptions.readers, ...putting, ifModRevision }),
);

const deleting = { recursive: flag, returnPrevious: flag };
export const deleteFields = optionsOf<DeleteFields>(deleting, notInTxn);
export const deleteOptions = optionsOf<DeleteOptions>({
  ...mutationOptions.readers,
  ...deleting,
  ifModRevision,
});
