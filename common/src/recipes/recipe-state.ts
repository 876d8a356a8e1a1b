import { decodeValue } from "../text-encoding.ts";
import { jobOfRecord, parseJobRecord } from "./job-record.ts";
import { type QueuedEntry, queuePositionOf, releaseRequestTarget } from "./lock-queues.ts";
import { isQueueKey } from "./message-queues.ts";
import { groupOfAssignment, isAssignment } from "./partition-groups.ts";

/** The path of the key that marks `key` as the counter of `ids`. */
export const idsRecordPath = (key: string): string => `${key}/ids-record`;

/** Whether `path` is such a record. */
export const isIdsRecord = (path: string): boolean => path.endsWith(idsRecordPath(""));

/** Parses the value of a counter; undefined for any text that `ids` would reject. */
export function parseCounter(text: string): number | undefined {
  return /^[1-9][0-9]*$/.test(text) ? Number(text) : undefined;
}

/** The path of the key that marks `key` as a success of `quorate once`. */
export const onceRecordPath = (key: string): string => `${key}/once-record`;

/**
 * What a key is to the recipes. Work is repeated if their `state` returns after it has changed or gone, if a
 * `counter` is lowered or deleted, and if a `success` is deleted. Every other key is `data`, whatever its value looks like.
 */
export type KeyRole = "data" | "state" | "counter" | "success";

/** Returns the role of a key. A record also gives its role to the key that it belongs to, which is `recordOf`. */
export function roleOf(entry: QueuedEntry, value: Uint8Array): { role: KeyRole; recordOf?: string } {
  const { path } = entry;
  const recordOf = path.slice(0, path.lastIndexOf("/"));
  const text = (): string => decodeValue(value) ?? "";
  if (path === onceRecordPath(recordOf)) return { role: "success", recordOf };
  if (isIdsRecord(path)) return { role: "counter", recordOf };
  if (jobOfRecord(path) !== undefined && parseJobRecord(text()) !== undefined)
    return { role: "state", recordOf };
  const isState =
    isQueueKey(path) || isLockState(entry) || (groupOfAssignment(path) !== undefined && isAssignment(text()));
  return { role: isState ? "state" : "data" };
}

function isLockState(entry: QueuedEntry): boolean {
  if (Number(entry.lease) === 0) return false;
  return queuePositionOf(entry) !== undefined || releaseRequestTarget(entry.path) !== undefined;
}
