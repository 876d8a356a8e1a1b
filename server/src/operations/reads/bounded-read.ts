import {
  type ErrorResult,
  finish,
  type Key,
  type Range,
  type RangeEntry,
  type RangeResult,
  type StateMachine,
  type Steps,
  valueLength,
} from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import type { Problem } from "../errors.ts";
import { ReadStep, STEP_ENTRIES } from "./read-step.ts";
import { ENTRY_OVERHEAD_BYTES } from "./response-budget.ts";

/** The number of entries in the first fetch. They fit in memory even if all have the maximum size. */
const FIRST_FETCH = 16;
/** The factor by which each fetch grows while the byte budget is not exhausted. */
const FETCH_GROWTH = 4;
/** When counting a directory's children, visiting this many keys costs as much as reading one entry. */
const VISITS_PER_ENTRY = 4;

/** The parts of a state machine that a bounded read needs. */
type Read = Pick<StateMachine, "read" | "countChildren">;

/**
 * Reads a range, up to about `bytesMax` bytes of keys and values but at least one entry. `more` tells whether
 * this limit, or the range's own, cut it off. Fetches a few entries at a time, since old versions are copied
 * from disk. `range.limit` must not be 0.
 */
export function readBounded(machine: Read, range: Range, bytesMax: number): RangeResult | ErrorResult {
  return finish(readBoundedInSteps(() => machine, range, bytesMax));
}

/**
 * An incremental version of readBounded(). The state may change between steps, and `machine` is called in
 * each step because a snapshot may have replaced the state machine.
 *
 * Invariant: all entries are read at one revision. For a read of the current state, that revision is no older
 * than the call. If it is compacted midway, the read restarts.
 */
export function* readBoundedInSteps(
  machine: () => Read,
  range: Range,
  bytesMax: number,
): Reading<RangeResult> {
  const step = new ReadStep();
  return yield* readWithRestart(range, () => readAtRevision(machine, range, bytesMax, step));
}

/** Reads a range. A read of the current state restarts if its revision is compacted meanwhile. */
export function* readWithRestart<Result extends RangeResult | Problem>(
  range: Range,
  read: () => Steps<Result>,
): Steps<Result> {
  for (let attempt = 1; ; attempt += 1) {
    const result = yield* read();
    const isOvertaken = result.kind === "error" && result.code === "COMPACTED" && range.revision === 0;
    if (!isOvertaken || attempt === operationBounds.statAttemptsMax) return result;
  }
}

type Reading<Result> = Steps<Result | ErrorResult>;

function* readAtRevision(
  machine: () => Read,
  range: Range,
  bytesMax: number,
  step: ReadStep,
): Reading<RangeResult> {
  const entries: RangeEntry[] = [];
  let bytes = 0;
  let { key, revision } = range;
  let result: RangeResult | undefined;
  for (let fetch = FIRST_FETCH; ; fetch = Math.min(fetch * FETCH_GROWTH, STEP_ENTRIES)) {
    const limit = Math.min(fetch, range.limit - entries.length);
    const page = machine().read({
      ...range,
      key,
      revision,
      limit,
      uncounted: true,
      bytesMax: Math.max(0, bytesMax - bytes),
    });
    if (page.kind === "error") return page;
    result = { ...page, revision: result?.revision ?? page.revision, entries };
    if (revision === 0) revision = page.revision;
    for (const entry of page.entries) {
      bytes += bytesOf(entry);
      if (bytes > bytesMax && entries.length > 0) return { ...result, more: true };
      const isCounted = range.uncounted === true || entry.childCount !== undefined;
      const childCount = isCounted
        ? entry.childCount
        : yield* countChildren(machine, entry.key, revision, step);
      if (typeof childCount === "object") return childCount;
      entries.push(childCount === entry.childCount ? entry : { ...entry, childCount });
    }
    // Yield after the last page too: building a response from this many entries needs its own iteration.
    yield* step.charge(page.entries.length);
    const last = entries[entries.length - 1];
    if (!page.more || last === undefined || entries.length >= range.limit) return result;
    key = `${last.key}\0`;
  }
}

function* countChildren(machine: () => Read, key: Key, revision: number, step: ReadStep): Reading<number> {
  let children = 0;
  for (let from: Key | undefined; ;) {
    const part = machine().countChildren(key, revision, from, Math.ceil(step.left * VISITS_PER_ENTRY));
    if ("kind" in part) return part;
    children += part.children;
    yield* step.charge(part.visits / VISITS_PER_ENTRY);
    if (part.next === undefined) return children;
    from = part.next;
  }
}

/** Returns the size of an entry or child in a response, in bytes. */
export function bytesOf({ key, entry }: RangeEntry): number {
  return 2 * key.length + valueLength(entry) + ENTRY_OVERHEAD_BYTES;
}
