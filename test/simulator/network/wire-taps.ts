import type { Metadata } from "@grpc/grpc-js";
import type { PeerMessage, WatchReply, WatchRequest } from "#proto";
import { violated } from "../invariants/violation.ts";
import type { NodePromise, NodeView } from "../observation.ts";

/**
 * Lists what must be durable on the sender's disk before these messages are sent. `view` is the sender's
 * current state.
 */
export function promisesIn(
  messages: readonly PeerMessage[],
  metadata: Metadata,
  view: Pick<NodeView, "term" | "termAt">,
): NodePromise[] {
  const promises: NodePromise[] = [];
  for (const { message } of messages) {
    if (message.case === "appendEntriesResult" || message.case === "heartbeatResult")
      promises.push({ kind: "term", term: Number(message.value.term) });
    if (message.case === "requestVoteResult") {
      const { term, preVote, granted } = message.value;
      if (!granted || preVote) continue;
      promises.push({ kind: "vote", term: Number(term), candidate: Number(metadata.get("quorate-to")[0]) });
    } else if (message.case === "appendEntriesResult") {
      const { rejected } = message.value;
      if (rejected) continue;
      const [term, index] = [Number(message.value.term), Number(message.value.index)];
      // If the sender is in a later term, its log may have been replaced since it accepted the entry.
      const entryTerm = view.term === term ? view.termAt(index) : undefined;
      promises.push({ kind: "append", term, index, entryTerm });
    } else if (message.case === "requestVote") {
      const { term, preVote } = message.value;
      if (!preVote) promises.push({ kind: "ownVote", term: Number(term) });
    } else if (message.case === "appendEntries" || message.case === "heartbeat") {
      promises.push({ kind: "ownVote", term: Number(message.value.term) });
    }
  }
  return promises;
}

/** One watch on a stream. Its ID may be reused by a later watch. */
interface Use {
  /** Whether the watch has no start revision, in which case its first responses determine the start. */
  readonly fromNow: boolean;
  /** Everything up to this revision was delivered, or not requested. */
  position: bigint;
}

/**
 * The WATCH invariant, checked on server responses: each watch's revisions increase, starting at the
 * requested one. Third-party clients rely on this. The SDK would hide a violation, because it drops duplicate
 * and unrequested events.
 */
export class WatchDeliveries {
  readonly #uses = new WeakMap<object, Map<bigint, Use>>();

  requested(stream: object, { request }: WatchRequest): void {
    if (request.case !== "create") return;
    const { watchId, startRevision } = request.value;
    let uses = this.#uses.get(stream);
    if (uses === undefined) {
      uses = new Map();
      this.#uses.set(stream, uses);
    }
    if (uses.has(watchId)) return;
    const fromNow = startRevision === 0n;
    uses.set(watchId, { fromNow, position: fromNow ? 0n : startRevision - 1n });
  }

  delivered(stream: object, { watchId, alsoFor, reply }: WatchReply): void {
    for (const each of [watchId, ...alsoFor]) this.#deliveredTo(stream, each, reply);
  }

  #deliveredTo(stream: object, watchId: bigint, reply: WatchReply["reply"]): void {
    const uses = this.#uses.get(stream);
    if (reply.case === "ended") uses?.delete(watchId);
    if (reply.case === "ended" || reply.case === undefined || reply.case === "heartbeat") return;
    const use = uses?.get(watchId);
    if (use === undefined) {
      violated("WATCH", `watch ${watchId} is sent ${reply.case} without having been asked for`, {
        watchId: Number(watchId),
      });
    }
    if (reply.case === "events") {
      for (const { entry } of reply.value.events) {
        if (entry === undefined || entry.modRevision > use.position) continue;
        violated("WATCH", `watch ${watchId} is sent revision ${entry.modRevision} after ${use.position}`, {
          watchId: Number(watchId),
          path: entry.path,
        });
      }
    }
    // An `acquired` response describes a whole lock queue, and is not a progress notification. MUTEX checks it.
    if (reply.case === "acquired") return;
    // The `created` response carries the store's revision, which says nothing about the progress of a watch
    // with a start revision.
    if (reply.case === "created" && !use.fromNow) return;
    if (reply.value.revision > use.position) use.position = reply.value.revision;
  }
}
