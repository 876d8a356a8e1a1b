import type { PeerMessage } from "@quorate/proto";
import { isUrgent } from "./send-queue.js";

/** One iteration's messages for a peer, grouped by stream. */
export interface Sorted {
  readonly urgent: readonly PeerMessage[];
  readonly others: readonly PeerMessage[];
}

/**
 * Chooses the messages for a link's urgent stream. A heartbeat for reads stays with the entries of its turn,
 * and so do the answers to both: apart, they cost twice the wake-ups, and a client's reads return ahead of
 * its writes, which then make smaller entries. A mix of both is a seventh slower that way.
 *
 * Invariant: a heartbeat, or its answer, stays with entries only within half a heartbeat interval of one that
 * took the urgent stream. So where entries are held up, the next periodic one gets through, and confirms all
 * that the earlier ones would have.
 */
export class UrgentMessages {
  readonly #stayMs: number;
  /** When a heartbeat, or its response, last took the urgent stream. */
  #urgentHeartbeatMs = Number.NEGATIVE_INFINITY;

  /** `heartbeatMs` is the interval of periodic heartbeats. With 0, none stays with entries. */
  constructor(heartbeatMs: number) {
    this.#stayMs = heartbeatMs / 2;
  }

  sort(messages: readonly PeerMessage[], nowMs: number): Sorted {
    const mayStay = nowMs - this.#urgentHeartbeatMs < this.#stayMs && messages.some(isOfEntries);
    const urgent: PeerMessage[] = [];
    const others: PeerMessage[] = [];
    for (const message of messages) {
      (isUrgent(message) && !(mayStay && isOfHeartbeat(message)) ? urgent : others).push(message);
    }
    if (urgent.some(isOfHeartbeat)) this.#urgentHeartbeatMs = nowMs;
    return { urgent, others };
  }
}

function isOfHeartbeat({ message }: PeerMessage): boolean {
  return message.case === "heartbeat" || message.case === "heartbeatResult";
}

function isOfEntries({ message }: PeerMessage): boolean {
  return message.case === "appendEntries" || message.case === "appendEntriesResult";
}
