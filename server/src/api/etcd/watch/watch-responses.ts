import type { Written } from "@quorate/proto";
import {
  type Event,
  Event_EventType as EventType,
  type ResponseHeader,
  type WatchResponse,
  WatchResponseSchema,
} from "@quorate/proto/etcd";
import type { Change } from "../../../state-machine/index.js";
import { keyToEtcd } from "../keys.js";
import { toKeyValue } from "../kv/key-value.js";
import { type LongResponse, responseWith } from "../responses/long-response.js";

/** The watch ID of a response that belongs to no watch, or to all watches of the stream. */
export const NO_WATCH = -1n;

/** The fields of a watch response besides its header and id. */
export type WatchResponseFields = Partial<
  Pick<Written<WatchResponse>, "created" | "canceled" | "compactRevision" | "cancelReason" | "fragment">
>;

/** A response with events. One revision may have a million. */
export function toEvents(
  watchId: bigint,
  header: Written<ResponseHeader>,
  fragment: boolean,
  changes: readonly Change[],
  withPrevious: boolean,
): Written<WatchResponse> | LongResponse {
  const head = toWatchResponse(watchId, header, { fragment });
  return responseWith<WatchResponse, Change>(WatchResponseSchema, head, "events", {
    items: changes,
    bytesOf: (change) => bytesOfChange(change, withPrevious),
    make: (change) => toEvent(change, withPrevious),
  });
}

export function toWatchResponse(
  watchId: bigint,
  header: Written<ResponseHeader>,
  said: WatchResponseFields,
): Written<WatchResponse> {
  return {
    $typeName: "etcdserverpb.WatchResponse",
    header,
    watchId,
    created: false,
    canceled: false,
    compactRevision: 0,
    cancelReason: "",
    fragment: false,
    events: [],
    ...said,
  };
}

/** Converts a change to a watch event. A delete event contains only the key and revision. */
function toEvent({ key, revision, entry, previous }: Change, withPrevious: boolean): Written<Event> {
  return {
    $typeName: "mvccpb.Event",
    type: entry === undefined ? EventType.DELETE : EventType.PUT,
    kv: entry === undefined ? toDeleted(key, revision) : toKeyValue(entry),
    ...(withPrevious && previous !== undefined && { prevKv: toKeyValue(previous) }),
  };
}

function toDeleted(key: Change["key"], modRevision: number): Written<NonNullable<Event["kv"]>> {
  return {
    $typeName: "mvccpb.KeyValue",
    key: keyToEtcd(key),
    createRevision: 0,
    modRevision,
    version: 0,
    value: "",
    lease: 0,
  };
}

/** About how many bytes a change takes in a response. */
export function bytesOfChange({ key, entry, previous }: Change, withPrevious: boolean): number {
  return (
    2 * key.length + (entry?.value.length ?? 0) + (withPrevious ? (previous?.value.length ?? 0) : 0) + 64
  );
}
