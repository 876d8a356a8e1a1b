import type { KeyRange, Range } from "../command.js";
import { type Entry, listed } from "../keys/entry.js";
import type { Key } from "../keys/key.js";
import { cursorAt } from "../keys/key-cursor.js";
import type { Mvcc } from "../keys/mvcc.js";
import { refuse } from "../results/refusal.js";
import type { ErrorResult, RangeEntry, RangeResult } from "../results/result.js";
import { nodeBytes } from "../results/result-bytes.js";
import type { StepBudget } from "../step-budget.js";
import type { Steps } from "../steps.js";
import { readingChildren } from "./children-read.js";

/**
 * Whether `revision` can be read: INVALID_ARGUMENT below 0, COMPACTED below the compacted revision,
 * FUTURE_REVISION above the current one. 0 stands for the current one.
 */
export function checkRevision(mvcc: Mvcc, revision: number): ErrorResult | undefined {
  if (revision === 0) return undefined;
  if (revision < 0) return refuse("INVALID_ARGUMENT", "the revision must not be negative");
  if (revision > mvcc.revision) {
    return refuse("FUTURE_REVISION", `revision ${revision} has not happened yet`, mvcc.revision);
  }
  if (revision < mvcc.compactedRevision) {
    return refuse("COMPACTED", `revision ${revision} was compacted`, mvcc.compactedRevision);
  }
  return undefined;
}

/** Reads a range whose revision was checked: a single key at once, all others in steps. */
export function readRange(mvcc: Mvcc, range: Range, budget: StepBudget): RangeResult | Steps<RangeResult> {
  const revision = range.revision === 0 ? mvcc.revision : range.revision;
  if (range.childrenOf !== undefined) return readingChildren(mvcc, range, range.childrenOf, revision, budget);
  if (range.end === undefined) return readKey(mvcc, range, revision);
  return readingFlat(mvcc, range, range.end, revision, budget);
}

function readKey(mvcc: Mvcc, range: Range, revision: number): RangeResult {
  const entry = revision === mvcc.revision ? mvcc.get(range.key) : mvcc.getAt(range.key, revision);
  const count = entry === undefined ? 0 : 1;
  const entries = entry === undefined || range.countOnly ? [] : [rangeEntry(entry, range.keysOnly)];
  return { kind: "range", revision: mvcc.revision, entries, more: false, count };
}

function* readingFlat(
  mvcc: Mvcc,
  range: Range,
  end: Key,
  revision: number,
  budget: StepBudget,
): Steps<RangeResult> {
  const current = revision === mvcc.revision;
  const entries: RangeEntry[] = [];
  let count = 0;
  let cut = false;
  let leftBytes = range.bytesMax ?? Number.POSITIVE_INFINITY;
  if (current && range.countOnly) {
    count = mvcc.live.count(range.key, end);
  } else {
    const cursor = cursorAt(mvcc, revision);
    cursor.seek(range.key);
    for (let key = cursor.key; key !== undefined && (end === "" || key < end); key = cursor.key) {
      if (budget.ends(1)) yield;
      if (!range.countOnly && leftBytes >= 0 && (range.limit === 0 || count < range.limit)) {
        const entry = cursor.entry(key);
        if (entry !== undefined) {
          const found = rangeEntry(entry, range.keysOnly);
          entries.push(found);
          leftBytes -= nodeBytes(found);
          // An old version is copied from disk: every KiB takes as long as a small key.
          if (!current && budget.ends(entry.value.length >>> 10)) yield;
        }
      } else if (range.uncounted === true && !range.countOnly) {
        cut = true;
        break;
      } else if (current) {
        // Past the limit only the count matters, which the index knows for the current revision.
        count += mvcc.live.count(key, end);
        break;
      }
      count += 1;
      cursor.next();
    }
  }
  const more = cut || (!range.countOnly && count > entries.length);
  return { kind: "range", revision: mvcc.revision, entries, more, count };
}

/** An entry as a flat range returns it. */
function rangeEntry(entry: Entry, keysOnly: boolean): RangeEntry {
  return { key: entry.key, entry: keysOnly ? listed(entry) : entry, childCount: 0 };
}

/** The keys that exist now in a range, in order, up to `max`. */
export function keysIn(mvcc: Mvcc, range: KeyRange, max: number): Key[] {
  const keys: Key[] = [];
  for (const key of walkKeys(mvcc, range)) {
    if (keys.length === max) break;
    keys.push(key);
  }
  return keys;
}

/** The same without a limit, one by one. Any change of the keys ends the walk. */
export function* walkKeys(mvcc: Mvcc, { key: from, end }: KeyRange): Generator<Key, void, undefined> {
  if (end === undefined) {
    if (mvcc.get(from) !== undefined) yield from;
    return;
  }
  for (const key of mvcc.live.from(from)) {
    if (end !== "" && key >= end) return;
    yield key;
  }
}
