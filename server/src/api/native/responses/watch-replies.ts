import {
  type Event,
  EventKind,
  type WatchEvents,
  type WatchInitial,
  type WatchReply,
  type Written,
} from "#proto";
import { pathOf } from "../../../operations/path.ts";
import type { Change, Entry } from "../../../state-machine/index.ts";
import { entryBytes, REPLY_OVERHEAD_BYTES } from "./response-bytes.ts";
import { toEntry } from "./responses.ts";

/** Changes as a watch sees them. */
export interface SeenChanges {
  readonly changes: readonly Change[];
  /** Once these changes are delivered, the watch is complete up to this revision. */
  readonly revision: number;
  /** Whether the watch wants the previous entries. */
  readonly previous: boolean;
}

/** Whether two watches see the same changes, so that they can share a reply. */
export function areSame(one: SeenChanges, other: SeenChanges): boolean {
  return (
    one.revision === other.revision &&
    one.previous === other.previous &&
    one.changes.length === other.changes.length &&
    one.changes.every((change, at) => change === other.changes[at])
  );
}

export function toEvents({ changes, revision, previous }: SeenChanges, more: boolean): Written<WatchEvents> {
  const events = changes.map((change) => toEvent(change, previous));
  return { $typeName: "quorate.v1.WatchEvents", events, revision, more };
}

export function toInitial(entries: readonly Entry[], revision: number, more: boolean): Written<WatchInitial> {
  return {
    $typeName: "quorate.v1.WatchInitial",
    entries: entries.map(toEntry),
    revision: BigInt(revision),
    more,
  };
}

/** Converts a change to a watch event. Includes the previous entry if it was requested and is available. */
export function toEvent(change: Change, previous: boolean): Written<Event> {
  const { entry } = change;
  const event: Written<Event> =
    entry === undefined
      ? {
          $typeName: "quorate.v1.Event",
          kind: EventKind.DELETE,
          entry: {
            $typeName: "quorate.v1.Entry",
            path: pathOf(change.key),
            value: "",
            createRevision: 0,
            modRevision: change.revision,
            version: 0,
            leaseId: 0,
            valueOmitted: false,
            user: change.deletedBy ?? "",
            timeMs: change.deletedAtMs ?? 0,
            ttlMs: 0,
          },
        }
      : { $typeName: "quorate.v1.Event", kind: EventKind.PUT, entry: toEntry(entry) };
  if (previous && change.previous !== undefined) event.previous = toEntry(change.previous);
  return event;
}

/** Approximate size of a watch id. */
const WATCH_ID_BYTES = 3;

/** Estimates the size in bytes of a reply addressed to the given number of watches. */
export function replyBytes(reply: Written<WatchReply["reply"]>, watches: number): number {
  return WATCH_ID_BYTES * watches + bodyBytes(reply);
}

function bodyBytes(reply: Written<WatchReply["reply"]>): number {
  switch (reply.case) {
    case "initial":
      return reply.value.entries.reduce((sum, entry) => sum + entryBytes(entry), REPLY_OVERHEAD_BYTES);
    case "events":
      return reply.value.events.reduce(
        (sum, { entry, previous }) => sum + entryBytes(entry) + entryBytes(previous),
        REPLY_OVERHEAD_BYTES,
      );
    default:
      return REPLY_OVERHEAD_BYTES;
  }
}
