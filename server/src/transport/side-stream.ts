import type { PeerMessage, Written } from "#proto";
import type { CallListener, OutgoingCall } from "./outgoing-call.ts";
import { SendQueue } from "./send-queue.ts";

/** Milliseconds before a stream that broke is opened again. */
const REOPEN_MS = 1_000;

/** The metadata key that marks every side stream, so that a peer logs a warning only once per link. */
export const SIDE_KEY = "quorate-urgent";

/** Opens a call on a new connection to the peer's current address. */
export type Transport = (listener: CallListener) => OutgoingCall;

/** Dependencies of {@link SideStream}. */
export interface SideStreamParts {
  /** The transports, in order of preference. If the peer does not accept a call, the next one is tried. */
  readonly ways: readonly Transport[];
  /** Milliseconds in which the peer must accept a call. */
  readonly dialTimeoutMs: number;
  /** Called when messages may have been lost. */
  readonly onMessagesLost: () => void;
}

/**
 * An extra stream to a peer, which exists only while the link's main stream does. The main stream locates
 * the peer, receives rejections, and carries the messages while this one is down.
 */
export class SideStream {
  readonly #parts: SideStreamParts;
  #way = 0;
  #call: OutgoingCall | undefined;
  #queue: SendQueue | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(parts: SideStreamParts) {
    this.#parts = parts;
    this.#open();
  }

  /**
   * Returns whether all messages were queued. Until the peer accepts the stream, queues nothing and returns
   * undefined.
   */
  send(messages: readonly Written<PeerMessage>[]): boolean | undefined {
    return this.#queue?.send(messages);
  }

  #open(): void {
    const way = this.#parts.ways[this.#way];
    if (way === undefined) return;
    const call = way({
      onAccepted: () => {
        if (this.#call !== call) return;
        clearTimeout(this.#timer);
        this.#queue = new SendQueue(call);
      },
      onEnded: () => this.#broken(call),
    });
    this.#call = call;
    this.#timer = setTimeout(() => this.#broken(call), this.#parts.dialTimeoutMs);
  }

  #broken(call: OutgoingCall): void {
    if (this.#call !== call) return;
    const wasTaken = this.#queue !== undefined;
    this.close();
    this.#way = wasTaken ? 0 : (this.#way + 1) % this.#parts.ways.length;
    this.#timer = setTimeout(() => this.#open(), REOPEN_MS);
    if (wasTaken) this.#parts.onMessagesLost();
  }

  close(): void {
    const call = this.#call;
    clearTimeout(this.#timer);
    this.#queue?.drop();
    this.#queue = undefined;
    this.#call = undefined;
    call?.cancel();
  }
}
