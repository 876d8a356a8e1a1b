import { elapsedMs } from "../process/elapsed.ts";
import { BULK_BYTES } from "./traffic.ts";

/** The slowest supported link, 1.2 Mbit/s. */
export const UPLOAD_BYTES_PER_MS = 150;
/** How much slower than its fastest upload a link is allowed to be. */
const SLOWDOWN_MAX = 4;

/**
 * The large messages of a session that are unanswered on one connection. Node.js reads nothing from a socket
 * while a write is pending, not even heartbeats, and does not tell when that is. So the connection's users
 * allow for the time that these messages may take.
 */
export class Uploads {
  /** By the sequence number of the message's last operation. */
  readonly #pending = new Map<bigint, { readonly bytes: number; readonly sentAtMs: number }>();
  /** A link that has proved to be fast must not delay the failover from a node that hangs. */
  #bytesPerMs = UPLOAD_BYTES_PER_MS;

  /** The milliseconds that the unanswered messages may need. */
  get pendingMs(): number {
    let bytes = 0;
    for (const message of this.#pending.values()) bytes += message.bytes;
    return bytes / this.#bytesPerMs;
  }

  sent(lastSequence: bigint, bytes: number): void {
    if (bytes > BULK_BYTES) this.#pending.set(lastSequence, { bytes, sentAtMs: performance.now() });
  }

  answered(results: readonly { readonly sequence: bigint }[]): void {
    if (this.#pending.size === 0) return;
    for (const { sequence } of results) {
      const message = this.#pending.get(sequence);
      if (message === undefined) continue;
      this.#pending.delete(sequence);
      const bytesPerMs = message.bytes / Math.max(1, elapsedMs(message.sentAtMs));
      this.#bytesPerMs = Math.max(this.#bytesPerMs, bytesPerMs / SLOWDOWN_MAX);
    }
  }

  /** Called when the stream has ended. */
  clear(): void {
    this.#pending.clear();
  }
}
