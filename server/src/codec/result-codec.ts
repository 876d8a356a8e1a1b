import {
  type CommandResult,
  CommandResultSchema,
  ErrorCode,
  type RangeResult as RangeResultRecord,
  type StoredEntry,
} from "#proto";
import { attributed, type Entry } from "../state-machine/keys/entry.ts";
import { leaseIdOf } from "../state-machine/leases/lease-id.ts";
import {
  type RangeEntry,
  type RejectionCode,
  type Result,
  rejectionCodes,
} from "../state-machine/results/result.ts";
import { keyFromBytes, keyToBytes, valueFromBytes, valueToBytes } from "./bytes.ts";
import { CorruptData } from "./corrupt-data.ts";

const noBytes = new Uint8Array(0);

/** Converts a result to the record that a session stores on disk. */
export function resultToRecord(result: Result): CommandResult {
  return { $typeName: CommandResultSchema.typeName, result: caseOf(result) };
}

function caseOf(result: Result): CommandResult["result"] {
  switch (result.kind) {
    case "error":
      return {
        case: "error",
        value: {
          $typeName: "quorate.v1.CommandError",
          code: ErrorCode[result.code],
          message: result.message,
          revision: BigInt(result.revision),
        },
      };
    case "put":
      return {
        case: "put",
        value: {
          $typeName: "quorate.v1.PutResult",
          revision: BigInt(result.revision),
          key: keyToBytes(result.key),
          previous: result.previous === undefined ? undefined : entryToRecord(result.previous),
          leaseId: BigInt(result.lease ?? 0),
          holdsLock: result.holdsLock,
        },
      };
    case "delete":
      return {
        case: "deleteRange",
        value: {
          $typeName: "quorate.v1.DeleteRangeResult",
          revision: BigInt(result.revision),
          deleted: BigInt(result.deleted),
          previous: result.previous.map((entry) => entryToRecord(entry)),
        },
      };
    case "txn":
      return {
        case: "txn",
        value: {
          $typeName: "quorate.v1.TxnResult",
          succeeded: result.succeeded,
          revision: BigInt(result.revision),
          results: result.results.map(resultToRecord),
        },
      };
    case "range":
      return {
        case: "range",
        value: {
          $typeName: "quorate.v1.RangeResult",
          revision: BigInt(result.revision),
          entries: result.entries.map(rangeEntryToRecord),
          more: result.more,
          count: BigInt(result.count),
        },
      };
    case "grant":
      return {
        case: "grant",
        value: {
          $typeName: "quorate.v1.GrantResult",
          leaseId: BigInt(result.lease),
          ttlMs: BigInt(result.ttlMs),
        },
      };
    case "done":
      return {
        case: "done",
        value: { $typeName: "quorate.v1.DoneResult", revision: BigInt(result.revision) },
      };
  }
}

/**
 * Converts a stored record back to a result.
 * @throws CorruptData if the record holds no result type known to this version.
 */
export function resultFromRecord(record: CommandResult): Result {
  const { result } = record;
  switch (result.case) {
    case "error":
      return {
        kind: "error",
        code: rejectionCode(result.value.code),
        message: result.value.message,
        revision: Number(result.value.revision),
      };
    case "put":
      return {
        kind: "put",
        revision: Number(result.value.revision),
        key: keyFromBytes(result.value.key),
        previous: result.value.previous === undefined ? undefined : entryFromRecord(result.value.previous),
        ...(result.value.leaseId !== 0n && { lease: Number(result.value.leaseId) }),
        ...(result.value.holdsLock !== undefined && { holdsLock: result.value.holdsLock }),
      };
    case "deleteRange":
      return {
        kind: "delete",
        revision: Number(result.value.revision),
        deleted: Number(result.value.deleted),
        previous: result.value.previous.map(entryFromRecord),
      };
    case "txn":
      return {
        kind: "txn",
        succeeded: result.value.succeeded,
        revision: Number(result.value.revision),
        results: result.value.results.map(resultFromRecord),
      };
    case "range":
      return rangeFromRecord(result.value);
    case "grant":
      return { kind: "grant", lease: leaseIdOf(result.value.leaseId), ttlMs: Number(result.value.ttlMs) };
    case "done":
      return { kind: "done", revision: Number(result.value.revision) };
    case undefined:
      throw new CorruptData("a session's result is of a kind this version does not know");
  }
}

function rejectionCode(number: number): RejectionCode {
  const code = rejectionCodes.find((each) => ErrorCode[each] === number);
  if (code === undefined) {
    throw new CorruptData(`a session's result holds the unknown error code ${number}`);
  }
  return code;
}

function rangeFromRecord(record: RangeResultRecord): Result {
  return {
    kind: "range",
    revision: Number(record.revision),
    entries: record.entries.map(rangeEntryFromRecord),
    more: record.more,
    count: Number(record.count),
  };
}

function entryToRecord(entry: Entry, childCount = 0): StoredEntry {
  return {
    $typeName: "quorate.v1.StoredEntry",
    key: keyToBytes(entry.key),
    value: valueToBytes(entry.value),
    createRevision: BigInt(entry.createRevision),
    modRevision: BigInt(entry.modRevision),
    version: BigInt(entry.version),
    leaseId: BigInt(entry.lease),
    childCount: BigInt(childCount),
    valueOmitted: entry.valueOmitted === true,
    user: entry.user ?? "",
    timeMs: BigInt(entry.timeMs ?? 0),
    ttlMs: BigInt(entry.ttlMs ?? 0),
    deadlineMs: BigInt(entry.deadlineMs ?? 0),
  };
}

function entryFromRecord(record: StoredEntry): Entry {
  const unattributed = {
    key: keyFromBytes(record.key),
    value: valueFromBytes(record.value),
    createRevision: Number(record.createRevision),
    modRevision: Number(record.modRevision),
    version: Number(record.version),
    lease: leaseIdOf(record.leaseId),
    timeMs: Number(record.timeMs) || undefined,
    ttlMs: Number(record.ttlMs) || undefined,
    deadlineMs: Number(record.deadlineMs) || undefined,
  };
  const entry = attributed(unattributed, record.user);
  return record.valueOmitted ? { ...entry, valueOmitted: true } : entry;
}

/** A directory that is not itself a key is stored as an entry with version 0. */
function rangeEntryToRecord(node: RangeEntry): StoredEntry {
  const directory = {
    key: node.key,
    value: noBytes,
    createRevision: 0,
    modRevision: 0,
    version: 0,
    lease: 0,
  };
  return entryToRecord(node.entry ?? directory, node.childCount);
}

function rangeEntryFromRecord(record: StoredEntry): RangeEntry {
  const entry = entryFromRecord(record);
  return {
    key: entry.key,
    entry: entry.version === 0 ? undefined : entry,
    childCount: Number(record.childCount),
  };
}
