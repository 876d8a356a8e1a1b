import { jobOfRecord, parseJobRecord } from "./job-record.js";
import { type QueuedEntry, queuePositionOf, releaseRequestTarget } from "./lock-queues.js";
import { isQueueKey } from "./message-queues.js";
import { groupOfAssignment, isAssignment } from "./partition-groups.js";

/** Whether the key belongs to a message queue, a lock, an assignment of partitions or the record of a job. */
export function isRecipeState(entry: QueuedEntry, text: string): boolean {
  return (
    isQueueKey(entry.path) ||
    isLockState(entry) ||
    (groupOfAssignment(entry.path) !== undefined && isAssignment(text)) ||
    isJobRecord(entry.path, text)
  );
}

function isLockState(entry: QueuedEntry): boolean {
  if (Number(entry.lease) === 0) return false;
  return queuePositionOf(entry) !== undefined || releaseRequestTarget(entry.path) !== undefined;
}

function isJobRecord(path: string, text: string): boolean {
  return jobOfRecord(path) !== undefined && parseJobRecord(text) !== undefined;
}

/**
 * A value that may record progress: the next free number of `ids`, or the time of the last run of `everyCron`
 * or `quorate once`. Nothing distinguishes it from a setting of the same form.
 */
export interface Progress {
  readonly kind: "number" | "time";
  readonly position: number;
}

/** Parses a value that has the form in which a recipe records progress; undefined for any other value. */
export function progressOf(text: string): Progress | undefined {
  if (/^[1-9]\d{0,15}$/.test(text)) return { kind: "number", position: Number(text) };
  if (/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/.test(text))
    return { kind: "time", position: Date.parse(text) };
  return undefined;
}

/** Whether replacing the value `present` with `saved` would move a counter or a time backwards. */
export function movesBackwards(present: string, saved: string): boolean {
  const from = progressOf(present);
  const to = progressOf(saved);
  return from !== undefined && from.kind === to?.kind && to.position < from.position;
}
