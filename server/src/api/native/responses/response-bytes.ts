import type {
  DeleteResponse,
  ListResponse,
  PutResponse,
  TxnResponse,
  Entry as WireEntry,
  Written,
} from "#proto";
import { ENTRY_OVERHEAD_BYTES } from "../../../operations/reads/response-budget.ts";
import { keptBytes } from "./list-response.ts";
import type { OpResponse } from "./responses.ts";

/** The fixed overhead of each result or reply, in bytes: its numbers, tags and lengths. */
export const REPLY_OVERHEAD_BYTES = 64;

/** Approximate size of a response in a message, in bytes. */
export function responseBytes(response: OpResponse): number {
  switch (response.case) {
    case "put":
      return putBytes(response.value);
    case "get":
      return REPLY_OVERHEAD_BYTES + entryBytes(response.value.entry);
    case "delete":
      return deleteBytes(response.value);
    case "list":
      return listBytes(response.value);
    case "txn":
      return txnBytes(response.value);
    case "keepAlive":
      return REPLY_OVERHEAD_BYTES + 8 * response.value.ttlsMs.length;
    case "timeToLive":
      return sum(response.value.paths, (path) => path.length);
    case "error":
      return REPLY_OVERHEAD_BYTES + response.value.message.length;
    case "grant":
    case "revoke":
    case undefined:
      return REPLY_OVERHEAD_BYTES;
  }
}

function putBytes({ path, previous }: Written<PutResponse>): number {
  return REPLY_OVERHEAD_BYTES + path.length + entryBytes(previous);
}

function deleteBytes({ previous }: Written<DeleteResponse>): number {
  return sum(previous, entryBytes);
}

function listBytes(list: Written<ListResponse>): number {
  return (
    keptBytes(list) +
    sum(list.nodes, ({ path, entry }) => path.length + ENTRY_OVERHEAD_BYTES + entryBytes(entry))
  );
}

function txnBytes({ results }: Written<TxnResponse>): number {
  return sum(results, ({ result }) => responseBytes(result));
}

/** Returns the size of an optional entry in a message, in bytes. */
export function entryBytes(entry: Written<WireEntry> | undefined): number {
  return entry === undefined ? 0 : ENTRY_OVERHEAD_BYTES + entry.path.length + entry.value.length;
}

function sum<T>(items: readonly T[], measure: (item: T) => number): number {
  return items.reduce((total, item) => total + measure(item), REPLY_OVERHEAD_BYTES);
}
