import { type Key, subtreeEnd, subtreeStart } from "../keys/key.ts";
import type { Rule } from "./auth-records.ts";
import type { Scope } from "./rule-index.ts";

/** The keys from `from` up to but not including `to`. */
export interface Interval {
  readonly from: Key;
  readonly to: Key;
}

/** The keys from `key` up to but not including `end`. */
export type BoundedRange = NonNullable<Scope["range"]>;

/** Sorts after every key, since keys consist of bytes. */
const AFTER_ALL: Key = "\u0100";
/** The cluster's own keys, such as those of users, sort before this one. No client key does. */
const CLIENT_KEYS: Key = "\x01";
/** The smallest key that a client can write. */
const SMALLEST_KEY: Key = "\x01\x01";

/**
 * A user's rules for one permission, as sorted intervals. Adjacent and overlapping rules are merged, as in
 * etcd.
 *
 * Invariant: no rule grants access to the cluster's internal keys.
 */
export class RangeIndex {
  readonly #allowed: readonly Interval[];
  readonly #denied: readonly Interval[];

  constructor(rules: readonly Rule[]) {
    const allowed = rules.flatMap((rule) => (rule.deny ? [] : intervalsOfRule(rule)));
    this.#allowed = merged(allowed.filter(({ from }) => from >= CLIENT_KEYS));
    this.#denied = merged(rules.flatMap((rule) => (rule.deny ? intervalsOfRule(rule) : [])));
  }

  /** Whether every key of the scope is allowed, and none is denied. */
  allows(scope: Scope): boolean {
    return intervalsOfScope(scope).every(({ from, to }) => to <= this.allowedUntil(from));
  }

  /** Returns the allowed parts of a range, in order. An `end` of "" means no upper bound. */
  allowedParts({ key, end }: BoundedRange): BoundedRange[] {
    const wanted = intervalOfRange(key, end);
    const parts: BoundedRange[] = [];
    for (let from = wanted.from; from < wanted.to;) {
      const until = this.allowedUntil(from);
      if (until > from)
        parts.push({ key: from === wanted.from ? key : from, end: until >= wanted.to ? end : until });
      const [allowed, denied] = [
        firstEndingAfter(this.#allowed, until),
        firstEndingAfter(this.#denied, until),
      ];
      if (allowed === undefined) break;
      from = denied !== undefined && denied.from <= until ? denied.to : allowed.from;
    }
    return parts;
  }

  /** Returns the first key at or after `key` that is not allowed. */
  allowedUntil(key: Key): Key {
    const allowed = firstEndingAfter(this.#allowed, key);
    if (allowed === undefined || allowed.from > key) return key;
    const denied = firstEndingAfter(this.#denied, key);
    if (denied === undefined || denied.from >= allowed.to) return allowed.to;
    return denied.from > key ? denied.from : key;
  }
}

/** Returns the key intervals that a rule covers. */
export function intervalsOfRule({ key, recursive, end }: Rule): Interval[] {
  return end === undefined ? intervalsOfPath(key, recursive) : [intervalOfRange(key, end)];
}

/**
 * Returns the key intervals that an operation touches. As in etcd, an empty range requires permission for its
 * start key.
 */
export function intervalsOfScope({ key, recursive, range }: Scope): Interval[] {
  if (range === undefined) return intervalsOfPath(key, recursive);
  const interval = intervalOfRange(range.key, range.end);
  return interval.from < interval.to ? [interval] : intervalsOfPath(range.key, false);
}

function intervalOfRange(key: Key, end: Key): Interval {
  return { from: key === CLIENT_KEYS ? SMALLEST_KEY : key, to: end === "" ? AFTER_ALL : end };
}

function intervalsOfPath(key: Key, recursive: boolean): Interval[] {
  const itself = { from: key, to: `${key}\0` };
  if (!recursive) return [itself];
  const below = { from: subtreeStart(key), to: subtreeEnd(key) };
  // The root directory is not a key.
  return key === "" ? [below] : [itself, below];
}

/** Merges intervals into a sorted list of disjoint ones. */
function merged(intervals: Interval[]): Interval[] {
  const result: Interval[] = [];
  for (const next of intervals.sort((a, b) => Number(a.from > b.from) - Number(a.from < b.from))) {
    const last = result.at(-1);
    if (last === undefined || last.to < next.from) result.push(next);
    else if (last.to < next.to) result[result.length - 1] = { from: last.from, to: next.to };
  }
  return result;
}

function firstEndingAfter(intervals: readonly Interval[], key: Key): Interval | undefined {
  let [low, high] = [0, intervals.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((intervals[middle]?.to ?? AFTER_ALL) > key) high = middle;
    else low = middle + 1;
  }
  return intervals[low];
}
