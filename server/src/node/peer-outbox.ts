import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { PeerMessageSchema } from "#proto";
import type { Message, Outgoing } from "../raft/index.ts";
import { toPeerMessage } from "../transport/peer-codec.ts";
import type { PeerLink } from "../transport/peer-link.ts";
import type { Peers } from "../transport/peers.ts";
import { CommitNotices } from "./commit-notices.ts";
import type { PeerRoundTrips } from "./peer-round-trips.ts";
import type { TracedEntries } from "./traces/traced-entries.ts";
import type { Turns } from "./turns.ts";

/** The content of a message between nodes, as `create` accepts it. */
export type PeerMessageContent = NonNullable<MessageInitShape<typeof PeerMessageSchema>["message"]>;

/** The dependencies of `PeerOutbox`. */
export interface PeerOutboxParts {
  readonly turns: Turns;
  /** Every heartbeat response tells the leader whether this node is low on space. */
  readonly capacity: { readonly isLow: boolean };
  /** Every heartbeat response tells the leader whether this node has watches. */
  readonly watches: { readonly count: number };
  /**
   * Heartbeats and their responses carry the oldest revision being read, by this node's clients or by any.
   */
  readonly heldHistory: { own(nowMs: number): number; oldest(nowMs: number): number };
  readonly roundTrips: Pick<PeerRoundTrips, "sent">;
  /** Undefined when tracing is off. */
  readonly tracing: TracedEntries | undefined;
}

/** Sends messages to peers. Messages are dropped until this node starts participating in the cluster. */
export class PeerOutbox {
  readonly notices = new CommitNotices((to, notice) => {
    this.#queueOfRaft(to, notice);
    this.flush();
  });
  readonly #parts: PeerOutboxParts;
  #opened: Peers | undefined;

  constructor(parts: PeerOutboxParts) {
    this.#parts = parts;
  }

  /** The peer connections. Undefined until this node starts participating in the cluster. */
  get peers(): Peers | undefined {
    return this.#opened;
  }

  open(peers: Peers): void {
    this.#opened = peers;
  }

  /** Sends a message at the end of the next turn. */
  queue(to: number, message: PeerMessageContent): void {
    this.#opened?.queue(to, create(PeerMessageSchema, { message }));
    this.#parts.turns.schedule();
  }

  /**
   * Sends any queued messages and then Raft's messages, except for the commit notices that `notices` delays.
   */
  send(messages: readonly Outgoing[]): void {
    if (this.#opened === undefined || messages.length === 0) return;
    const nowMs = performance.now();
    for (const { to, message } of messages) {
      if (!this.notices.holds(to, message, nowMs)) this.#queueOfRaft(to, message);
    }
    this.#opened.flush();
  }

  #queueOfRaft(to: number, message: Message): void {
    const sent = toPeerMessage(message, {
      diskLow: this.#parts.capacity.isLow,
      unwatched: this.#parts.watches.count === 0,
      heldRevision: this.#heldRevision(message.kind),
    });
    this.#parts.tracing?.addTo(sent);
    if (message.kind === "heartbeat") this.#parts.roundTrips.sent(to, performance.now());
    this.#opened?.queue(to, sent);
  }

  /**
   * Returns the oldest revision being read, for heartbeats and their responses. A follower reports only its
   * own reads, or the leader's value would be echoed back forever.
   */
  #heldRevision(kind: Outgoing["message"]["kind"]): number {
    if (kind === "heartbeat") return this.#parts.heldHistory.oldest(performance.now());
    return kind === "heartbeatResult"
      ? this.#parts.heldHistory.own(performance.now())
      : Number.POSITIVE_INFINITY;
  }

  /** Sends the queued messages. */
  flush(): void {
    this.#opened?.flush();
  }

  link(peer: number): PeerLink | undefined {
    return this.#opened?.link(peer);
  }

  close(): void {
    this.notices.releaseAll();
    this.#opened?.close();
  }
}
