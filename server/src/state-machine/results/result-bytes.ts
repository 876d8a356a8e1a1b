import type { Entry } from "../keys/entry.ts";
import { valueLength, withValue } from "../keys/stored-entry.ts";
import { RESULT_BYTES_MAX } from "../limits.ts";
import type { DeleteResult, RangeEntry, Result } from "./result.ts";

/** The overhead of a result beyond its keys, values and strings, in bytes. */
const OVERHEAD_BYTES = 64;
/** The size charged for an error result, including its message. */
const ERROR_BYTES = 256;

/**
 * The approximate size in bytes of a result that a session retains. The calculation must be the same on every
 * node, and must never change.
 */
export function resultBytes(result: Result): number {
  switch (result.kind) {
    case "error":
      // A fixed size: the message may differ between versions, and all nodes must count the same.
      return ERROR_BYTES;
    case "put":
      return OVERHEAD_BYTES + result.key.length + entryBytes(result.previous);
    case "delete":
      return result.previous.reduce((sum, entry) => sum + entryBytes(entry), OVERHEAD_BYTES);
    case "range":
      return result.entries.reduce((sum, node) => sum + nodeBytes(node), OVERHEAD_BYTES);
    case "txn":
      return result.results.reduce((sum, part) => sum + resultBytes(part), OVERHEAD_BYTES);
    case "grant":
    case "done":
      return OVERHEAD_BYTES;
  }
}

/**
 * Truncates a result to what fits in one response. Doing so here keeps a session from retaining data that
 * could never be returned.
 */
export function boundedResult(result: Result, bytesMax: number = RESULT_BYTES_MAX): Result {
  return resultBytes(result) <= bytesMax ? result : cut(result, { leftBytes: bytesMax });
}

/** The bytes left in a response. */
export interface ByteBudget {
  leftBytes: number;
}

/** The part of a result that fits in `byteBudget`, which shrinks by its size. */
export function cut(result: Result, byteBudget: ByteBudget): Result {
  switch (result.kind) {
    case "put":
      return { ...result, previous: result.previous && cutEntry(result.previous, byteBudget) };
    case "delete":
      return { ...result, previous: cutDeleted(result, byteBudget) };
    case "range": {
      const entries: RangeEntry[] = [];
      for (const node of result.entries) {
        const fits = take(byteBudget, nodeBytes(node));
        // Always include the first entry, so that the client has a key to continue from.
        if (!fits && entries.length > 0) break;
        const entry = fits ? node.entry : node.entry && omitted(node.entry);
        entries.push({ ...node, entry });
        if (!fits) break;
      }
      return { ...result, entries, more: result.more || entries.length < result.entries.length };
    }
    case "txn":
      return { ...result, results: result.results.map((part) => cut(part, byteBudget)) };
    case "error":
    case "grant":
    case "done":
      return result;
  }
}

function cutDeleted({ previous }: DeleteResult, byteBudget: ByteBudget): Entry[] {
  const kept: Entry[] = [];
  for (const entry of previous) {
    if (take(byteBudget, entryBytes(entry))) kept.push(entry);
    else {
      if (kept.length === 0) kept.push(omitted(entry));
      break;
    }
  }
  return kept;
}

function cutEntry(entry: Entry, byteBudget: ByteBudget): Entry {
  return take(byteBudget, entryBytes(entry)) ? entry : omitted(entry);
}

/** Returns the entry with its value removed and marked as omitted. */
export function omitted(entry: Entry): Entry {
  return valueLength(entry) === 0 ? entry : { ...withValue(entry, ""), valueOmitted: true };
}

function take(byteBudget: ByteBudget, bytes: number): boolean {
  if (bytes > byteBudget.leftBytes) return false;
  byteBudget.leftBytes -= bytes;
  return true;
}

function entryBytes(entry: Entry | undefined): number {
  return entry === undefined ? 0 : OVERHEAD_BYTES + entry.key.length + valueLength(entry);
}

/**
 * Returns the size of a list item in a response. The key counts twice, because both the item and its entry
 * contain it.
 */
export function nodeBytes({ key, entry }: RangeEntry): number {
  return OVERHEAD_BYTES + 2 * key.length + valueLength(entry);
}
