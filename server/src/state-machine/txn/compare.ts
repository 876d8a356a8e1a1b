import type { Compare, Relation } from "../command.ts";
import type { Entry } from "../keys/entry.ts";
import { type Key, subtreeEnd, subtreeStart } from "../keys/key.ts";
import type { Mvcc } from "../keys/mvcc.ts";
import { valueLength } from "../keys/stored-entry.ts";
import { compareValues } from "../keys/value.ts";
import { compareLeaseIds } from "../leases/lease-id.ts";
import { COMPARED_VALUE, TXN_COMPARED_BYTES_MAX } from "../limits.ts";
import { reject } from "../results/rejection.ts";
import type { ErrorResult } from "../results/result.ts";
import type { StepBudget } from "../step-budget.ts";
import type { Steps } from "../steps.ts";

/**
 * Evaluates a compare against the current state, in steps if it covers several keys. It must hold for every
 * covered key, or for a missing key if none exists.
 *
 * A key's subtree is the key itself and all keys that begin with it and a slash. This is not a single range:
 * siblings such as "/a-b" and "/a.b" sort between "/a" and "/a/".
 */
export function holds(
  mvcc: Mvcc,
  compare: Compare,
  budget: StepBudget,
  comparer: Comparer,
): boolean | Steps<boolean> {
  const { key, end, subtree } = compare;
  return end === undefined && !subtree
    ? comparer.holdsFor(mvcc.get(key), compare)
    : compareRangeOrSubtree(mvcc, compare, end, budget, comparer);
}

function* compareRangeOrSubtree(
  mvcc: Mvcc,
  compare: Compare,
  end: Key | undefined,
  budget: StepBudget,
  comparer: Comparer,
): Steps<boolean> {
  const { key } = compare;
  if (end !== undefined) {
    return (
      (yield* compareRange(mvcc, compare, key, end, budget, comparer)) ??
      comparer.holdsFor(undefined, compare)
    );
  }
  const own = mvcc.get(key);
  if (own !== undefined && !comparer.holdsFor(own, compare)) return false;
  const below = yield* compareRange(mvcc, compare, subtreeStart(key), subtreeEnd(key), budget, comparer);
  return below ?? comparer.holdsFor(own, compare);
}

/**
 * Whether the compare holds for every key in [`from`, `end`); "" means no upper bound. Undefined if the range
 * has no keys.
 */
function* compareRange(
  mvcc: Mvcc,
  compare: Compare,
  from: Key,
  end: Key,
  budget: StepBudget,
  comparer: Comparer,
): Steps<boolean | undefined> {
  const cursor = mvcc.live.seek(from);
  let found: true | undefined;
  for (let key = cursor.key; key !== undefined && (end === "" || key < end); key = cursor.key) {
    if (budget.yieldsBefore(1)) yield;
    if (!comparer.holdsFor(mvcc.get(key), compare)) return false;
    found = true;
    cursor.next();
  }
  return found;
}

/** Evaluates the compares of one transaction, and limits the bytes of the values that they read. */
export class Comparer {
  /** The bytes compared so far. It depends only on value lengths, so it is the same on every node. */
  readBytes = 0;
  readonly #isLimited: boolean;

  constructor(isLimited: boolean) {
    this.#isLimited = isLimited;
  }

  /** Defined once the limit is exceeded: the transaction must then be rejected. */
  get rejection(): ErrorResult | undefined {
    if (!this.#isLimited || this.readBytes <= TXN_COMPARED_BYTES_MAX) return undefined;
    return reject(
      "TOO_LARGE",
      `the compares of a transaction can read at most ${TXN_COMPARED_BYTES_MAX} bytes of values: compare revisions, or use smaller ranges`,
    );
  }

  /**
   * Evaluates a comparison for one entry, where undefined means a missing key. Returns false once the byte
   * limit is exceeded.
   */
  holdsFor(entry: Entry | undefined, compare: Compare): boolean {
    this.readBytes += comparedBytes(valueLength(entry), compare);
    return this.rejection === undefined && holdsFor(entry, compare);
  }
}

/** The bytes that a compare reads from a value of this length; 0 if the lengths decide it. */
export function comparedBytes(length: number, { target, relation }: Compare): number {
  if (target.kind !== "value" || target.value.length === 0) return 0;
  if ((relation === "equal" || relation === "notEqual") && length !== target.value.length) return 0;
  return length > COMPARED_VALUE.fromBytes ? Math.max(length, COMPARED_VALUE.bytesMin) : length;
}

function holdsFor(entry: Entry | undefined, compare: Compare): boolean {
  const target = compare.target;
  switch (target.kind) {
    case "value": {
      // A missing key has no value to compare, so even "not equal" fails.
      if (entry === undefined) return false;
      const length = valueLength(entry);
      const isRead = comparedBytes(length, compare) > 0;
      return related(
        isRead ? compareValues(entry.value, target.value) : length - target.value.length,
        compare.relation,
      );
    }
    case "version":
    case "createRevision":
    case "modRevision":
      return related((entry === undefined ? 0 : entry[target.kind]) - target.number, compare.relation);
    case "lease":
      return related(compareLeaseIds(entry?.lease ?? 0, target.number), compare.relation);
  }
}

function related(difference: number, relation: Relation): boolean {
  switch (relation) {
    case "equal":
      return difference === 0;
    case "notEqual":
      return difference !== 0;
    case "less":
      return difference < 0;
    case "greater":
      return difference > 0;
  }
}
