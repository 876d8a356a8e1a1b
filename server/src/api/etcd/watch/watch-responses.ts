import { create } from "@bufbuild/protobuf";
import type { Written } from "#proto";
import {
  type Event,
  Event_EventType as EventType,
  etcdCodecOf,
  type ResponseHeader,
  type WatchResponse,
  WatchResponseSchema,
} from "#proto/etcd";
import type { Change } from "../../../state-machine/index.ts";
import { EncodedMessage } from "../../grpc/encoded-message.ts";
import type { EventFormat } from "../../grpc/shared-encodings.ts";
import { responseJson } from "../gateway/json.ts";
import { keyToEtcd } from "../keys.ts";
import { toKeyValue } from "../kv/key-value.ts";

/** The watch ID of a response that belongs to no watch, or to all watches of the stream. */
export const NO_WATCH = -1n;

/** The fields of a watch response besides its header and id. */
export type WatchResponseFields = Partial<
  Pick<Written<WatchResponse>, "created" | "canceled" | "compactRevision" | "cancelReason" | "fragment">
>;

/** Returns `head` with the events of these changes. */
export function withEvents(
  head: Written<WatchResponse>,
  changes: readonly Change[],
  withPrevious: boolean,
): Written<WatchResponse> {
  return { ...head, events: changes.map((change) => toEvent(change, withPrevious)) };
}

/** An encoding of responses whose events are encoded separately. */
export interface ResponseFormat extends EventFormat {
  readonly message: (head: Written<WatchResponse>, events: readonly Buffer[]) => EncodedMessage;
}

const codec = etcdCodecOf(WatchResponseSchema);
const empty = create(WatchResponseSchema);
const jsonOf = (response: Written<WatchResponse>): string =>
  JSON.stringify(responseJson(WatchResponseSchema, response));

/** Relies on concatenated messages merging their repeated fields. */
export const protobufResponses: ResponseFormat = {
  name: "protobuf",
  encode: (changes, withPrevious) => codec.encode(withEvents(empty, changes, withPrevious)),
  message: (head, events) => new EncodedMessage([codec.encode(head), ...events]),
};

/** The gateway's lines. Each encoded list begins with a comma, which the first of a message omits. */
export const jsonResponses: ResponseFormat = {
  name: "json",
  encode: (changes, withPrevious) =>
    Buffer.from(
      `,${jsonOf(withEvents(empty, changes, withPrevious)).slice('{"events":['.length, -"]}".length)}`,
    ),
  message: (head, events) =>
    new EncodedMessage([
      Buffer.from(`{"result":${jsonOf(head).slice(0, -1)},"events":[`),
      ...events.map((buffer, at) => (at === 0 ? buffer.subarray(1) : buffer)),
      Buffer.from("]}}\n"),
    ]),
};

export function toWatchResponse(
  watchId: bigint,
  header: Written<ResponseHeader>,
  fields: WatchResponseFields,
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
    ...fields,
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
