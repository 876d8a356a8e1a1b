import type { WatchReply, Written } from "@quorate/proto";
import type { Outflow } from "../../grpc/outflow.js";
import type { History } from "../history-binding.js";
import { areSame, replyBytes, type SeenChanges, toEventsReply } from "./watch-replies.js";

type Reply = Written<WatchReply>;

/** Events that are the same for several watches of a stream. */
interface SharedReply {
  readonly seen: SeenChanges;
  readonly watchIds: bigint[];
}

/** Sends the replies of one watch stream. Watches that see the same events share one reply. */
export class WatchOutflow {
  readonly #state: History;
  readonly #outflow: Outflow<Reply>;
  /**
   * A pending reply that other watches may still join. It is written at the end of this event-loop iteration,
   * or before the next different reply.
   */
  #shared: SharedReply | undefined;
  #isClosed = false;

  constructor(outflow: Outflow<Reply>, state: History) {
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
    if (shared !== undefined) this.#writeTo(shared.watchIds, toEventsReply(shared.seen));
  }

  #writeTo(watchIds: readonly bigint[], reply: Reply["reply"]): void {
    if (this.#isClosed) return;
    const [watchId = 0n, ...alsoFor] = watchIds;
    const bytes = replyBytes(reply, watchIds.length);
    this.#outflow.reserve(bytes);
    const { historyId } = this.#state;
    this.#outflow.write({ $typeName: "quorate.v1.WatchReply", watchId, reply, historyId, alsoFor }, bytes);
  }
}
