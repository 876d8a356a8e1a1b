import { bounds } from "../../bounds.js";
import type { Key, Range, RangeEntry, RangeResult, StateMachine, Steps } from "../../state-machine/index.js";
import { type Problem, RequestError } from "../errors.js";
import { bytesOf, readingAnew, STEP_ENTRIES } from "./bounded-read.js";

/** Keys counted in one step. */
const STEP_KEYS = 8_192;

type Read = Pick<StateMachine, "read" | "revision">;
type Reading<Result> = Steps<Result | Problem>;

/**
 * Reads a flat range up to its limit, however large, and counts all of it. In steps, between which the state
 * may change; `machine` is called in each, since a snapshot may have replaced it.
 *
 * Invariant: everything is as of one revision, which for a read of the current state is no older than the
 * call. If that revision is compacted meanwhile, the read begins anew.
 *
 * Returns a problem if it has more than `bytesMax` bytes of keys and values: nobody could catch an error that
 * is thrown in a later turn.
 */
export function* readingWhole(machine: () => Read, range: Range, bytesMax: number): Reading<RangeResult> {
  return yield* readingAnew(range, () => readingAt(machine, range, bytesMax));
}

function* readingAt(machine: () => Read, range: Range, bytesMax: number): Reading<RangeResult> {
  const entries: RangeEntry[] = [];
  const limit = range.countOnly ? 0 : range.limit === 0 ? Number.POSITIVE_INFINITY : range.limit;
  const current = machine().revision;
  const revision = range.revision === 0 ? current : range.revision;
  // Of the current state, the count is known at once, but only until the state changes.
  let count: number | undefined;
  if (revision === current) {
    const counted = machine().read({ ...range, revision: 0, countOnly: true });
    if (counted.kind === "error") return counted;
    count = counted.count;
  }
  let bytes = 0;
  let key: Key = range.key;
  let more = true;
  while (more && entries.length < limit) {
    const wanted = Math.min(STEP_ENTRIES, limit - entries.length);
    const page = machine().read({
      ...range,
      key,
      revision,
      limit: wanted,
      uncounted: true,
      bytesMax: bounds.unreservedBytesMax,
    });
    if (page.kind === "error") return page;
    for (const entry of page.entries) {
      bytes += bytesOf(entry);
      entries.push(entry);
    }
    if (bytes > bytesMax) return new ResponseTooLarge();
    more = page.more;
    const last = page.entries.at(-1);
    if (last !== undefined) key = `${last.key}\0`;
    // Only a small result is complete after the first step.
    if ((more && entries.length < limit) || bytes > bounds.unreservedBytesMax) yield;
  }
  if (count === undefined) {
    const rest = more ? yield* counting(machine, { ...range, key, revision }) : 0;
    if (typeof rest !== "number") return rest;
    count = entries.length + rest;
  }
  return {
    kind: "range",
    revision: current,
    entries,
    more: !range.countOnly && count > entries.length,
    count,
  };
}

/** How many keys a range had at its revision. */
function* counting(machine: () => Read, range: Range): Reading<number> {
  const keys = { ...range, limit: STEP_KEYS, keysOnly: true, countOnly: false, uncounted: true } as const;
  let count = 0;
  for (let key = range.key; ; ) {
    const page = machine().read({ ...keys, key });
    if (page.kind === "error") return page;
    count += page.entries.length;
    const last = page.entries.at(-1);
    if (!page.more || last === undefined) return count;
    key = `${last.key}\0`;
    yield;
  }
}

/** A read would return more than a response without pages may have. */
export class ResponseTooLarge extends RequestError {
  constructor() {
    super(
      "TOO_LARGE",
      `an answer may have ${bounds.wholeAnswerBytesMax} bytes of keys and values: read fewer keys at a time`,
    );
  }
}
