import { BadArgument } from "../../arguments/bad-argument.ts";
import { fieldsOf } from "../../arguments/option-reader.ts";
import { queueKey } from "../../arguments/parameters.ts";
import { listOf, optional, positiveNumber, type Reader } from "../../arguments/readers.ts";
import { bounds } from "../../bounds.ts";
import type { DetachedLock, DetachedLockId } from "./detached-lock.ts";

/** Validates a list of distinct lock keys. Acquiring the same key twice would deadlock. */
export const distinctKeys: Reader<string[]> = (given) => {
  const keys = listOf(queueKey, bounds.lockedKeysMax)(given);
  if (keys.length === 0) throw new BadArgument("expected at least one key, got none");
  const twice = keys.find((each, index) => keys.indexOf(each) < index);
  if (twice === undefined) return keys;
  throw new BadArgument(`expected each key once, got ${JSON.stringify(twice)} twice`);
};

/** Validates one lock key, or a list of them. */
export const keyOrKeys: Reader<string | string[]> = (given) =>
  Array.isArray(given) ? distinctKeys(given) : queueKey(given);

/** Validates a detached lock, which may have been parsed from JSON. */
export const detachedLock = fieldsOf<Omit<DetachedLock, "shared">>({
  key: queueKey,
  token: positiveNumber,
  lease: positiveNumber,
});

/** Validates the key and the token of a detached lock, and its lease if that is known. */
export const detachedLockId = fieldsOf<DetachedLockId>({
  ...detachedLock.readers,
  lease: optional(positiveNumber),
});
