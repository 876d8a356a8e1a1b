import {
  type Entry,
  type Key,
  type RangeResult,
  type Result,
  resultBytes,
  valueLength,
} from "../../state-machine/index.ts";
import type { OpResult } from "../operation-request.ts";
import { type HistoryPage, historyBytes } from "../reads/history-page.ts";
import { ENTRY_OVERHEAD_BYTES } from "../reads/response-budget.ts";

/** The size assumed for a message without keys and values. */
export const SMALL_MESSAGE_BYTES = 64;
/** The size of a longer list is estimated from this many entries, so that the work does not grow with it. */
const SAMPLED_ENTRIES = 256;

/** The approximate size of an operation's response. */
export function outcomeBytes(outcome: OpResult): number {
  if (!hasData(outcome)) return SMALL_MESSAGE_BYTES;
  switch (outcome.kind) {
    case "range":
      return listBytes(outcome);
    case "txn":
      return outcome.results.reduce((sum, part) => sum + outcomeBytes(part), SMALL_MESSAGE_BYTES);
    case "history":
      return historyBytes(outcome);
    default:
      return resultBytes(outcome);
  }
}

/** The approximate size of a watch event or an initial entry. */
export function eventBytes(key: Key, entry: Entry | undefined): number {
  return ENTRY_OVERHEAD_BYTES + key.length + (entry === undefined ? 0 : valueLength(entry));
}

function hasData(outcome: OpResult): outcome is Result | HistoryPage {
  const { kind } = outcome;
  return kind === "put" || kind === "range" || kind === "txn" || kind === "delete" || kind === "history";
}

function listBytes(list: RangeResult): number {
  const { length } = list.entries;
  if (length <= SAMPLED_ENTRIES) return resultBytes(list);
  const entries = [];
  for (let at = 0; at < SAMPLED_ENTRIES; at++) {
    const entry = list.entries[Math.floor((at * length) / SAMPLED_ENTRIES)];
    if (entry !== undefined) entries.push(entry);
  }
  return Math.round((resultBytes({ ...list, entries }) * length) / SAMPLED_ENTRIES);
}
