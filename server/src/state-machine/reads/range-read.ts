import type { KeyRange, Range } from "../command.ts";
import type { Entry } from "../keys/entry.ts";
import type { Key } from "../keys/key.ts";
import { cursorAt } from "../keys/key-cursor.ts";
import type { Mvcc } from "../keys/mvcc.ts";
import { reject } from "../results/rejection.ts";
import type { ErrorResult, RangeEntry, RangeResult } from "../results/result.ts";
import type { StepBudget } from "../step-budget.ts";
import type { Steps } from "../steps.ts";
import { readChildren } from "./children-read.ts";
import { Page, type ReadPlace, returned } from "./page.ts";

/**
 * Checks that `revision` is readable (0 means the current revision). Returns INVALID_ARGUMENT if it is
 * negative, COMPACTED if it is below the compacted revision, and FUTURE_REVISION if it is above the current
 * one.
 */
export function checkRevision(mvcc: Mvcc, revision: number): ErrorResult | undefined {
  if (revision === 0) return undefined;
  if (revision < 0) return reject("INVALID_ARGUMENT", "the revision must not be negative");
  if (revision > mvcc.revision) {
    return reject("FUTURE_REVISION", `revision ${revision} has not happened yet`, mvcc.revision);
  }
  if (revision < mvcc.compactedRevision) {
    return reject(
      "COMPACTED",
      `revision ${revision} was compacted; the oldest that can be read is ${mvcc.compactedRevision}`,
      mvcc.compactedRevision,
    );
  }
  return undefined;
}

/**
 * Reads a range whose revision has been validated. A single key is read immediately, and other ranges
 * incrementally.
 */
export function readRange(
  mvcc: Mvcc,
  range: Range,
  budget: StepBudget,
  place: ReadPlace = "inLog",
): RangeResult | Steps<RangeResult> {
  const revision = range.revision === 0 ? mvcc.revision : range.revision;
  if (range.childrenOf !== undefined)
    return readChildren(mvcc, range, range.childrenOf, revision, budget, place);
  if (range.end === undefined) return readKey(mvcc, range, revision, place);
  return readFlat(mvcc, range, range.end, revision, budget, place);
}

function readKey(mvcc: Mvcc, range: Range, revision: number, place: ReadPlace): RangeResult {
  const entry = revision === mvcc.revision ? mvcc.get(range.key) : mvcc.getAt(range.key, revision);
  const count = entry === undefined ? 0 : 1;
  const entries = entry === undefined || range.countOnly ? [] : [rangeEntry(entry, range, place)];
  return { kind: "range", revision: mvcc.revision, entries, more: false, count };
}

function* readFlat(
  mvcc: Mvcc,
  range: Range,
  end: Key,
  revision: number,
  budget: StepBudget,
  place: ReadPlace,
): Steps<RangeResult> {
  const current = revision === mvcc.revision;
  const page = new Page(mvcc.versions, range, place);
  const { entries } = page;
  let count = 0;
  let cut = false;
  if (current && range.countOnly) {
    count = mvcc.live.count(range.key, end);
  } else {
    const cursor = cursorAt(mvcc, revision);
    cursor.seek(range.key);
    for (let key = cursor.key; key !== undefined && (end === "" || key < end); key = cursor.key) {
      if (budget.yieldsBefore(1)) yield;
      if (!range.countOnly && !page.isFull && (range.limit === 0 || count < range.limit)) {
        const entry = cursor.entry(key);
        if (entry !== undefined) page.add(rangeEntry(entry, range, place));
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

/** Converts an entry to a result item of a flat range read. */
function rangeEntry(entry: Entry, range: Range, place: ReadPlace): RangeEntry {
  return { key: entry.key, entry: returned(entry, range, place), childCount: 0 };
}

/** Returns up to `max` existing keys of a range, in order. */
export function keysIn(mvcc: Mvcc, range: KeyRange, max: number): Key[] {
  const keys: Key[] = [];
  for (const key of walkKeys(mvcc, range)) {
    if (keys.length === max) break;
    keys.push(key);
  }
  return keys;
}

/** Like `keysIn`, but lazy and without a limit. Any change of the keys invalidates the iterator. */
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
