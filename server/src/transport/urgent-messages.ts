import type { PeerMessage, Written } from "#proto";
import { isUrgent } from "./send-queue.ts";

/** One iteration's messages for a peer, grouped by stream. */
export interface Sorted {
  readonly urgent: readonly Written<PeerMessage>[];
  readonly others: readonly Written<PeerMessage>[];
}

/**
 * Selects the messages for a link's urgent stream. A ReadIndex heartbeat is sent together with the entries of
 * the same event-loop iteration, and likewise their responses. Separating them doubles the wake-ups and lets
 * a client's reads return ahead of its writes, which shrinks write batches and slows a mixed workload by a
 * seventh.
 *
 * Invariant: a heartbeat or its response is sent with entries only within half a heartbeat interval of one
 * that used the urgent stream. So if entries are delayed, the next periodic heartbeat gets through, and
 * confirms everything that the earlier ones would have.
 */
export class UrgentMessages {
  readonly #stayMs: number;
  /** When a heartbeat, or its response, last took the urgent stream. */
  #urgentHeartbeatMs = Number.NEGATIVE_INFINITY;

  /** `heartbeatMs` is the heartbeat interval. With 0, every heartbeat uses the urgent stream. */
  constructor(heartbeatMs: number) {
    this.#stayMs = heartbeatMs / 2;
  }

  sort(messages: readonly Written<PeerMessage>[], nowMs: number): Sorted {
    const mayStay = nowMs - this.#urgentHeartbeatMs < this.#stayMs && messages.some(isAppendOrResult);
    const urgent: Written<PeerMessage>[] = [];
    const others: Written<PeerMessage>[] = [];
    for (const message of messages) {
      (isUrgent(message) && !(mayStay && isHeartbeatOrResult(message)) ? urgent : others).push(message);
    }
    if (urgent.some(isHeartbeatOrResult)) this.#urgentHeartbeatMs = nowMs;
    return { urgent, others };
  }
}

function isHeartbeatOrResult({ message }: Written<PeerMessage>): boolean {
  return message.case === "heartbeat" || message.case === "heartbeatResult";
}

function isAppendOrResult({ message }: Written<PeerMessage>): boolean {
  return message.case === "appendEntries" || message.case === "appendEntriesResult";
}
