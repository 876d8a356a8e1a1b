import { bounds } from "../../../bounds.ts";
import type { Limiter } from "../../../operations/limits/limiters.ts";
import type { Reservation } from "../../../operations/limits/response-memory.ts";
import type { SharedList } from "../../grpc/shared-encodings.ts";

/**
 * A large revision for a client that does not accept fragments. It arrives in parts, and is sent in one
 * response.
 *
 * Invariant: once it exceeds `bounds.unreservedBytesMax`, it grows only after its expected size is reserved.
 */
export class CollectedRevision {
  readonly events: SharedList;
  readonly #limiter: Pick<Limiter, "reserve">;
  readonly #reserved: () => void;
  #reservation: Reservation | undefined;
  #bytes = 0;
  #count = 0;
  #isWaiting = false;

  /** `reserved` is called asynchronously, when a wait for memory ends. */
  constructor(events: SharedList, limiter: Pick<Limiter, "reserve">, reserved: () => void) {
    this.events = events;
    this.#limiter = limiter;
    this.#reserved = reserved;
  }

  /** The size of the changes, whatever their encoding. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Whether the next part must wait for memory. */
  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** Accounts for a part that was added to `events`, which `remaining` more changes follow. */
  added(count: number, bytes: number, remaining: number): void {
    this.#count += count;
    this.#bytes += bytes;
    // The size of the remaining changes is unknown until their previous values are read.
    const growth = Math.min(1 + remaining / this.#count, bounds.unpagedResponseBytesMax / this.#bytes);
    const expectedBytes = Math.ceil(this.events.bytes * growth);
    // A response that does not block its stream counts as unsent, like any other.
    if (remaining === 0 && this.#bytes < bounds.streamUnsentBytesMax) this.#reservation?.release();
    else if (this.#reservation !== undefined) this.#reservation.resize(expectedBytes);
    else if (remaining > 0 && this.#bytes > bounds.unreservedBytesMax) {
      this.#isWaiting = true;
      this.#reservation = this.#limiter.reserve(expectedBytes, () => {
        this.#isWaiting = false;
        this.#reserved();
      });
    }
  }

  release(): void {
    this.#reservation?.release();
    this.events.release();
  }
}
