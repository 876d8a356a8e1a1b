import type { Compare, Relation } from "../command.js";
import type { Entry } from "../keys/entry.js";
import { type Key, subtreeEnd, subtreeStart } from "../keys/key.js";
import type { Mvcc } from "../keys/mvcc.js";
import { compareValues } from "../keys/value.js";
import { compareLeaseIds } from "../leases/lease-id.js";
import type { StepBudget } from "../step-budget.js";
import type { Steps } from "../steps.js";

/**
 * Whether a compare holds now, for several keys found out in steps: for every key it covers, or for a missing
 * key when none of them exists.
 *
 * The subtree of a key is the key itself and all keys that begin with it and a slash. This is not a single
 * range: siblings such as "/a-b" and "/a.b" sort between "/a" and "/a/".
 */
export function holds(mvcc: Mvcc, compare: Compare, budget: StepBudget): boolean | Steps<boolean> {
  const { key, end, subtree } = compare;
  return end === undefined && !subtree
    ? holdsFor(mvcc.get(key), compare)
    : comparing(mvcc, compare, end, budget);
}

function* comparing(mvcc: Mvcc, compare: Compare, end: Key | undefined, budget: StepBudget): Steps<boolean> {
  const { key } = compare;
  if (end !== undefined) {
    return (yield* comparingAll(mvcc, compare, key, end, budget)) ?? holdsFor(undefined, compare);
  }
  const own = mvcc.get(key);
  if (own !== undefined && !holdsFor(own, compare)) return false;
  const below = yield* comparingAll(mvcc, compare, subtreeStart(key), subtreeEnd(key), budget);
  return below ?? holdsFor(own, compare);
}

/**
 * Whether it holds for every key from `from` on and before `end`, "" for no end; undefined if there is no
 * such key.
 */
function* comparingAll(
  mvcc: Mvcc,
  compare: Compare,
  from: Key,
  end: Key,
  budget: StepBudget,
): Steps<boolean | undefined> {
  const cursor = mvcc.live.seek(from);
  let found: true | undefined;
  for (let key = cursor.key; key !== undefined && (end === "" || key < end); key = cursor.key) {
    if (budget.ends(1)) yield;
    if (!holdsFor(mvcc.get(key), compare)) return false;
    found = true;
    cursor.next();
  }
  return found;
}

/** Whether a compare holds for one entry; undefined stands for a missing key. */
export function holdsFor(entry: Entry | undefined, compare: Compare): boolean {
  const target = compare.target;
  switch (target.kind) {
    case "value":
      // A missing key has no value to compare, so even "not equal" fails.
      return entry !== undefined && related(compareValues(entry.value, target.value), compare.relation);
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
