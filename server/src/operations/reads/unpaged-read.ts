import { bounds } from "../../bounds.ts";
import {
  type Entry,
  type Key,
  type Range,
  type RangeEntry,
  type RangeResult,
  type StateMachine,
  type Steps,
  StoredEntry,
  valueLength,
} from "../../state-machine/index.ts";
import { type Problem, RequestError } from "../errors.ts";
import { keyRange } from "../ranges.ts";
import { bytesOf, readWithRestart } from "./bounded-read.ts";
import type { DeferValue } from "./deferred-values.ts";
import { ReadStep, STEP_ENTRIES } from "./read-step.ts";

/** Keys counted in one step. */
const STEP_KEYS = 8_192;

/** Bytes of memory that an entry takes in a result, without its value: two objects and a reference. */
const ENTRY_BYTES = 160;
/**
 * Values up to this length are assumed to be copies, which is cheaper than checking whether the state shares
 * them.
 */
const SHORT_VALUE_BYTES = 64;

/** Reduces a range while it is read, so that the entries which the response omits take no memory. */
export interface Selection {
  readonly matches: (entry: Entry) => boolean;
  /** How many entries `keepBest` keeps; 0 for all. */
  readonly limit: number;
  /** Returns the best `limit` entries so far. Entries that compare equal keep their order. */
  readonly keepBest: (entries: RangeEntry[]) => Steps<RangeEntry[]>;
}

/** The options of a list that is read completely, whatever its size. */
export interface UnpagedRead {
  readonly selection?: Selection | undefined;
  /** If present, large values that do not fit in memory are deferred instead of failing the read. */
  readonly defer?: DeferValue | undefined;
}

type Read = Pick<StateMachine, "read" | "revision">;
type Reading<Result> = Steps<Result | Problem>;

/**
 * Reads a flat range up to its limit, however large, and counts all keys in the range. The state may change
 * between steps, and `machine` is called in each step because a snapshot may have replaced the state machine.
 *
 * Invariant: all entries are read at one revision. For a read of the current state, that revision is no older
 * than the call. If it is compacted midway, the read restarts.
 *
 * If the result needs more than `bytesMax` bytes of memory, an error is returned rather than thrown, because
 * nothing could catch it in a later event-loop iteration. Small current values do not count, since the result
 * shares them with the state.
 */
export function* readUnpagedInSteps(
  machine: () => Read,
  range: Range,
  bytesMax: number,
  options: UnpagedRead = {},
): Reading<RangeResult> {
  return yield* readWithRestart(range, () => readAtRevision(machine, range, bytesMax, options));
}

function* readAtRevision(
  machine: () => Read,
  range: Range,
  bytesMax: number,
  { selection, defer }: UnpagedRead,
): Reading<RangeResult> {
  let entries: RangeEntry[] = [];
  const copies = new WeakSet<RangeEntry>();
  const memoryOf = (found: RangeEntry): number =>
    ENTRY_BYTES + (copies.has(found) ? (found.entry?.value.length ?? 0) : 0);
  const limit = range.countOnly ? 0 : range.limit === 0 ? Number.POSITIVE_INFINITY : range.limit;
  const current = machine().revision;
  const revision = range.revision === 0 ? current : range.revision;
  // For a read of the current state, the count is available without a scan, but only until the state changes.
  let count: number | undefined;
  if (revision === current) {
    const counted = machine().read({ ...range, revision: 0, countOnly: true });
    if (counted.kind === "error") return counted;
    count = counted.count;
  }
  let bytes = 0;
  const step = new ReadStep();
  let readCount = 0;
  let key: Key = range.key;
  let more = true;
  // A selection with a limit keeps only some entries, so the size of the range does not predict its memory
  // use.
  let mustMeasure = (selection?.limit ?? 0) === 0;
  let deferRest: DeferValue | undefined;
  while (more && readCount < limit) {
    const wanted = Math.min(STEP_ENTRIES, limit - readCount);
    const page = machine().read({
      ...range,
      key,
      revision,
      limit: wanted,
      uncounted: true,
      bytesMax: deferRest === undefined ? bounds.unreservedBytesMax : bytesMax,
      ...(deferRest && { defersValues: true }),
    });
    if (page.kind === "error") return page;
    readCount += page.entries.length;
    let readBytes = 0;
    for (const found of page.entries) {
      if (found.entry instanceof StoredEntry && deferRest !== undefined) {
        if (selection?.matches(found.entry) === false) continue;
        entries.push({ ...found, entry: deferRest(found.entry, revision) });
        bytes += ENTRY_BYTES;
        continue;
      }
      readBytes += bytesOf(found);
      if (found.entry !== undefined && selection?.matches(found.entry) === false) continue;
      if (isCopy(machine(), found, revision !== page.revision)) copies.add(found);
      bytes += memoryOf(found);
      entries.push(found);
    }
    if (selection !== undefined && selection.limit > 0 && entries.length >= 2 * selection.limit) {
      entries = yield* selection.keepBest(entries);
      bytes = entries.reduce((sum, found) => sum + memoryOf(found), 0);
    }
    if (bytes > bytesMax) return new ResponseTooLarge(bytesMax);
    more = page.more;
    const last = page.entries.at(-1);
    if (last !== undefined) key = `${last.key}\0`;
    if (mustMeasure && more && bytes - entries.length * ENTRY_BYTES > bounds.responseBytesMax) {
      mustMeasure = false;
      const rest = { ...range, key, revision, limit: limit - readCount };
      if (yield* exceedsLimit(machine, rest, bytesMax - bytes, selection)) {
        if (defer === undefined) return new ResponseTooLarge(bytesMax);
        deferRest = defer;
      }
    }
    // Only a small result is complete after the first step.
    yield* step.charge(page.entries.length, readBytes, !more || readCount >= limit);
  }
  if (count === undefined) {
    const rest = more ? yield* countKeys(machine, { ...range, key, revision }) : 0;
    if (typeof rest !== "number") return rest;
    count = readCount + rest;
  }
  return {
    kind: "range",
    revision: current,
    entries,
    more: !range.countOnly && count > readCount,
    count,
  };
}

/** Whether the large values of a range exceed `bytesMax`. It loads none, so a rejection takes no memory. */
function* exceedsLimit(
  machine: () => Read,
  range: Range,
  bytesMax: number,
  selection: Selection | undefined,
): Steps<boolean> {
  const lengths = { ...range, uncounted: true, defersValues: true, bytesMax } as const;
  const step = new ReadStep();
  let bytes = 0;
  for (let { key, limit } = range; limit > 0 && bytes <= bytesMax;) {
    const page = machine().read({ ...lengths, key, limit: Math.min(STEP_ENTRIES, limit) });
    // The read that follows reports this error.
    if (page.kind === "error") break;
    for (const { entry } of page.entries) {
      const length = entry === undefined || selection?.matches(entry) === false ? 0 : valueLength(entry);
      if (length > bounds.inlineValueBytesMax) bytes += length;
    }
    limit = page.more ? limit - page.entries.length : 0;
    key = `${page.entries.at(-1)?.key}\0`;
    yield* step.charge(page.entries.length);
  }
  return bytes > bytesMax;
}

/**
 * Whether an entry's value is a copy instead of being shared with the state, because it is large or its key
 * has since changed.
 */
function isCopy(machine: Read, { key, entry }: RangeEntry, isPast: boolean): boolean {
  if (entry === undefined || entry.value.length === 0) return false;
  if (entry.value.length > bounds.inlineValueBytesMax) return true;
  if (!isPast) return false;
  if (entry.value.length <= SHORT_VALUE_BYTES) return true;
  const now = machine.read({ ...keyRange(key), keysOnly: true });
  return now.kind === "error" || now.entries[0]?.entry?.modRevision !== entry.modRevision;
}

/** Counts the keys in a range at the range's revision. */
function* countKeys(machine: () => Read, range: Range): Reading<number> {
  const keys = { ...range, limit: STEP_KEYS, keysOnly: true, countOnly: false, uncounted: true } as const;
  let count = 0;
  for (let key = range.key; ;) {
    const page = machine().read({ ...keys, key });
    if (page.kind === "error") return page;
    count += page.entries.length;
    const last = page.entries.at(-1);
    if (!page.more || last === undefined) return count;
    key = `${last.key}\0`;
    yield;
  }
}

/** The error for a read that exceeds the memory limit for unpaginated responses. */
export class ResponseTooLarge extends RequestError {
  constructor(bytesMax: number) {
    super(
      "TOO_LARGE",
      `the response would exceed the memory limit of ${bytesMax} bytes: read fewer keys at a time, in pages with a limit`,
    );
  }
}
