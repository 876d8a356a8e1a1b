import type { Change, Entry, Result } from "../../../server/src/state-machine/index.ts";
import { compareValues } from "../../../server/src/state-machine/keys/value.ts";
import type { EntrySeen } from "../observation.ts";

/** Whether two versions of one key are the same. */
export function sameEntry(left: Entry | undefined, right: Entry | undefined): boolean {
  if (left === right) return true;
  if (left === undefined || right === undefined) return false;
  return (
    left.key === right.key &&
    sameFields(left, right) &&
    left.timeMs === right.timeMs &&
    left.ttlMs === right.ttlMs
  );
}

/** Whether a client saw exactly this version. Paths are ASCII in a simulation, and so equal to their keys. */
export function sameSeen(entry: Entry | undefined, seen: EntrySeen | undefined): boolean {
  if (entry === undefined || seen === undefined) return entry === undefined && seen === undefined;
  return entry.key === seen.path && sameFields(entry, seen) && sameTime(entry.timeMs, seen);
}

/** Whether a client saw this time, or the lack of one, if its API has times. */
export function sameTime(
  timeMs: number | undefined,
  seen: { readonly timeMs?: number | undefined },
): boolean {
  return !("timeMs" in seen) || seen.timeMs === timeMs;
}

function sameFields(left: Omit<Entry, "key">, right: Omit<Entry, "key">): boolean {
  return (
    left.modRevision === right.modRevision &&
    left.createRevision === right.createRevision &&
    left.version === right.version &&
    left.lease === right.lease &&
    (left.user ?? "") === (right.user ?? "") &&
    compareValues(left.value, right.value) === 0
  );
}

/** Returns the user recorded for a change, or "" if there is none. */
export function userOf({ entry, deletedBy }: Change): string {
  return (entry === undefined ? deletedBy : entry.user) ?? "";
}

/** Whether two changes are the same; one read back from disk may lack the previous entry. */
export function sameChange(left: Change, right: Change): boolean {
  return (
    left.seq === right.seq &&
    left.revision === right.revision &&
    left.key === right.key &&
    left.deletedBy === right.deletedBy &&
    left.deletedAtMs === right.deletedAtMs &&
    sameEntry(left.entry, right.entry)
  );
}

/** Compares two command results, considering only the fields that a session stores. */
export function sameResult(left: Result, right: Result): boolean {
  if (left === right) return true;
  if (left.kind !== right.kind) return false;
  if (left.kind === "error") return right.kind === "error" && left.code === right.code;
  if (left.kind === "grant") return right.kind === "grant" && left.lease === right.lease;
  if (left.kind === "put" && (right.kind !== "put" || left.lease !== right.lease)) return false;
  if (left.kind === "txn" && (right.kind !== "txn" || left.succeeded !== right.succeeded)) return false;
  return revisionOf(left) === revisionOf(right);
}

/** The revision in a result; undefined for an error or a result without one. */
export function revisionOf(result: Result): number | undefined {
  switch (result.kind) {
    case "error":
    case "grant":
      return undefined;
    case "put":
    case "delete":
    case "txn":
    case "range":
    case "done":
      return result.revision;
  }
}
