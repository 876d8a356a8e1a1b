import {
  codecOf,
  WatchEventsSchema,
  WatchInitialSchema,
  type WatchReply,
  WatchReplySchema,
  type Written,
} from "#proto";
import { bounds } from "../../../bounds.ts";
import type { Entry } from "../../../state-machine/index.ts";
import { EncodedMessage, fieldPrefix } from "../../grpc/encoded-message.ts";
import type { Outflow } from "../../grpc/outflow.ts";
import {
  bytesOfChange,
  type EventFormat,
  type SharedEncodings,
  SharedList,
} from "../../grpc/shared-encodings.ts";
import type { History } from "../history-binding.ts";
import { areSame, replyBytes, type SeenChanges, toEvents, toInitial } from "./watch-replies.ts";

const encodeReply = codecOf(WatchReplySchema).encode;
const encodeEvents = codecOf(WatchEventsSchema).encode;
const encodeInitial = codecOf(WatchInitialSchema).encode;

/** The shared parts of a page of initial entries. Encoding small entries one by one triples their cost. */
const PAGE_PARTS_MAX = 16;

const eventFormat: EventFormat = {
  name: "events",
  encode: (changes, previous) => encodeEvents(toEvents({ changes, previous, revision: 0 }, false)),
};

type Reply = Written<WatchReply>;

/** Events that are the same for several watches of a stream. */
interface SharedReply {
  readonly seen: SeenChanges;
  readonly watchIds: bigint[];
}

/** Sends the replies of one watch stream. Watches that see the same events share one reply. */
export class WatchOutflow {
  readonly #state: History;
  readonly #encodings: SharedEncodings;
  readonly #outflow: Outflow<Reply | EncodedMessage>;
  /**
   * A pending reply that other watches may still join. It is written at the end of this event-loop iteration,
   * or before the next different reply.
   */
  #shared: SharedReply | undefined;
  #isClosed = false;

  constructor(outflow: Outflow<Reply | EncodedMessage>, state: History, encodings: SharedEncodings) {
    this.#encodings = encodings;
    this.#state = state;
    this.#outflow = outflow;
  }

  /** Whether too many bytes are unsent for the client to be sent more. */
  get blocked(): boolean {
    return this.#outflow.blocked;
  }

  write(watchId: bigint, reply: Reply["reply"]): void {
    this.flush();
    this.#writeTo([watchId], reply);
  }

  writeInitial(watchId: bigint, entries: readonly Entry[], revision: number, more: boolean): void {
    this.flush();
    const reply = { case: "initial", value: toInitial(entries, revision, more) } as const;
    // Clients rarely list together, so a page is copied until the node has many unsent replies.
    if (!this.#outflow.mustShare(Math.min(replyBytes(reply, 1), bounds.sharedReplyBusyBytesMin))) {
      this.#writeTo([watchId], reply);
      return;
    }
    const list = new SharedList(this.#encodings);
    const step = Math.ceil(entries.length / PAGE_PARTS_MAX);
    for (let at = 0; at < entries.length; at += step) {
      const part = entries.slice(at, at + step);
      const name = part.map(({ modRevision, key }) => `${modRevision} ${key.length} ${key}`).join();
      list.add(name, () => encodeInitial(toInitial(part, 0, false)));
    }
    this.#writeList([watchId], "initial", list, encodeInitial(toInitial([], revision, more)));
  }

  writeEvents(watchIds: readonly bigint[], seen: SeenChanges, more: boolean): void {
    this.flush();
    const { changes, previous } = seen;
    if (!this.#outflow.mustShare(changes.reduce((sum, each) => sum + bytesOfChange(each, previous), 0))) {
      this.#writeTo(watchIds, { case: "events", value: toEvents(seen, more) });
      return;
    }
    const list = new SharedList(this.#encodings);
    list.addEvents(changes, previous, eventFormat);
    this.#writeList(watchIds, "events", list, encodeEvents(toEvents({ ...seen, changes: [] }, more)));
  }

  /**
   * Queues events for a watch. All watches that receive the same events within this event-loop iteration
   * share one reply.
   */
  share(watchId: bigint, seen: SeenChanges): void {
    const shared = this.#shared;
    if (shared !== undefined && areSame(shared.seen, seen)) {
      shared.watchIds.push(watchId);
      return;
    }
    this.flush();
    this.#shared = { seen, watchIds: [watchId] };
    process.nextTick(() => this.flush());
  }

  /** Stops writing. Called when the stream has ended. */
  close(): void {
    this.#isClosed = true;
    this.#outflow.close();
  }

  /** Writes the pending shared reply. */
  flush(): void {
    const shared = this.#shared;
    this.#shared = undefined;
    if (shared !== undefined) this.writeEvents(shared.watchIds, shared.seen, false);
  }

  #writeTo(watchIds: readonly bigint[], reply: Reply["reply"]): void {
    if (this.#isClosed) return;
    const bytes = replyBytes(reply, watchIds.length);
    this.#outflow.reserve(bytes);
    this.#outflow.write(this.#addressed(watchIds, reply), bytes);
  }

  /** Writes a reply whose `field` is a message that consists of `list` and the encoded `otherFields`. */
  #writeList(
    watchIds: readonly bigint[],
    field: "initial" | "events",
    list: SharedList,
    otherFields: Buffer,
  ): void {
    const message = new EncodedMessage([
      encodeReply(this.#addressed(watchIds, { case: undefined })),
      fieldPrefix(WatchReplySchema, field, otherFields.length + list.bytes),
      otherFields,
      ...list.buffers(),
    ]);
    this.#outflow.reserve(message.length);
    this.#outflow.write(message, message.length, list);
  }

  #addressed([watchId = 0n, ...alsoFor]: readonly bigint[], reply: Reply["reply"]): Reply {
    return { $typeName: "quorate.v1.WatchReply", watchId, reply, historyId: this.#state.historyId, alsoFor };
  }
}
