import type { Entry } from "../keys/entry.ts";
import { loaded, StoredEntry } from "../keys/stored-entry.ts";
import { RESULT_BYTES_MAX, SESSIONLESS_LOADED_BYTES_MAX } from "../limits.ts";
import type { StepBudget } from "../step-budget.ts";
import type { Steps } from "../steps.ts";
import type { RangeEntry, Result } from "./result.ts";
import { type ByteBudget, omitted } from "./result-bytes.ts";

/** Returns the total size of a result's values that have not been loaded from storage. */
export function storedBytes(result: Result): number {
  switch (result.kind) {
    case "put":
      return storedBytesOf(result.previous);
    case "delete":
      return result.previous.reduce((sum, entry) => sum + storedBytesOf(entry), 0);
    case "range":
      return result.entries.reduce((sum, { entry }) => sum + storedBytesOf(entry), 0);
    case "txn":
      return result.results.reduce((sum, part) => sum + storedBytes(part), 0);
    case "error":
    case "grant":
    case "done":
      return 0;
  }
}

/** Whether a result has an entry without its value. */
export function omitsValues(result: Result): boolean {
  switch (result.kind) {
    case "put":
      return result.previous?.valueOmitted === true;
    case "delete":
      return result.previous.some((entry) => entry.valueOmitted);
    case "range":
      return result.entries.some(({ entry }) => entry?.valueOmitted);
    case "txn":
      return result.results.some(omitsValues);
    case "error":
    case "grant":
    case "done":
      return false;
  }
}

function storedBytesOf(entry: Entry | undefined): number {
  return entry instanceof StoredEntry ? entry.valueLength : 0;
}

/**
 * Loads from storage the values in one log entry's results. This must be bounded: a write can return more
 * data than fits in memory, and every node applies it, again after each restart.
 *
 * Invariant: a result that a session retains is replicated state, so it is truncated by size first and then
 * loaded completely. Values may be omitted here only from other results, which only their caller sees.
 */
export class ResultLoader {
  readonly #budget: StepBudget;
  /** The loaded entries by sequence number, shared between results. */
  readonly #entries = new Map<number, Entry>();
  #leftBytes: number;

  constructor(budget: StepBudget, bytesMax: number = SESSIONLESS_LOADED_BYTES_MAX) {
    this.#budget = budget;
    this.#leftBytes = bytesMax;
  }

  loadAll(result: Result): Steps<Result> {
    return this.#loadResult(result, { leftBytes: Number.POSITIVE_INFINITY });
  }

  /**
   * An oversized result loads only one response's worth of values, leaving the remaining budget to later
   * results.
   */
  *loadBounded(result: Result): Steps<Result> {
    const fits = storedBytes(result) <= this.#leftBytes;
    const allowed = fits ? this.#leftBytes : Math.min(this.#leftBytes, RESULT_BYTES_MAX);
    const byteBudget = { leftBytes: allowed };
    const filled = yield* this.#loadResult(result, byteBudget);
    this.#leftBytes -= allowed - byteBudget.leftBytes;
    return filled;
  }

  *#loadResult(result: Result, byteBudget: ByteBudget): Steps<Result> {
    switch (result.kind) {
      case "put":
        if (this.#budget.yieldsBefore(1)) yield;
        return { ...result, previous: result.previous && this.#load(result.previous, byteBudget) };
      case "delete": {
        const previous: Entry[] = [];
        for (const entry of result.previous) {
          if (this.#budget.yieldsBefore(1)) yield;
          previous.push(this.#load(entry, byteBudget));
        }
        return { ...result, previous };
      }
      case "range": {
        const entries: RangeEntry[] = [];
        for (const node of result.entries) {
          if (this.#budget.yieldsBefore(1)) yield;
          entries.push({ ...node, entry: node.entry && this.#load(node.entry, byteBudget) });
        }
        return { ...result, entries };
      }
      case "txn": {
        const results: Result[] = [];
        for (const part of result.results) results.push(yield* this.#loadResult(part, byteBudget));
        return { ...result, results };
      }
      case "error":
      case "grant":
      case "done":
        return result;
    }
  }

  #load(entry: Entry, byteBudget: ByteBudget): Entry {
    if (!(entry instanceof StoredEntry)) return entry;
    const known = this.#entries.get(entry.seq);
    if (known !== undefined) return known;
    if (entry.valueLength > byteBudget.leftBytes) return omitted(entry);
    byteBudget.leftBytes -= entry.valueLength;
    const full = loaded(entry);
    this.#entries.set(entry.seq, full);
    return full;
  }
}
