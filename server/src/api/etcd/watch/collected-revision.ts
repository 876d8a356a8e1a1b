import { bounds } from "../../../bounds.js";
import type { Limiter } from "../../../operations/limits/limiters.js";
import type { Reservation } from "../../../operations/limits/response-memory.js";
import type { Change } from "../../../state-machine/index.js";

/** The copies of a response that exist while it is encoded as a whole: its values, pieces and buffer. */
const BUFFERED_COPIES = 3;

/**
 * A large revision for a client that does not accept fragments. It arrives in parts, and is sent in one
 * response.
 *
 * Invariant: beyond its first part, it is collected and held only within reserved response memory.
 */
export class CollectedRevision {
  readonly changes: Change[] = [];
  readonly #reservation: Reservation;
  readonly #copies: number;
  #bytes = 0;
  #isReserved = false;

  /** `isBuffered`: the response cannot be encoded while it is sent. `reserved` is called asynchronously. */
  constructor(limiter: Pick<Limiter, "reserve">, isBuffered: boolean, reserved: () => void) {
    this.#copies = isBuffered ? BUFFERED_COPIES : 1;
    this.#reservation = limiter.reserve(this.#copies * bounds.unpagedResponseBytesMax, () => {
      this.#isReserved = true;
      reserved();
    });
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Whether further parts may be added. */
  get isReserved(): boolean {
    return this.#isReserved;
  }

  add(changes: readonly Change[], bytes: number): void {
    for (const change of changes) this.changes.push(change);
    this.#bytes += bytes;
  }

  /**
   * Reduces the reservation to the complete revision. One that does not block its stream needs none: it
   * counts as unsent like any reply, and no timeout would release it.
   */
  complete(): void {
    if (this.#bytes < bounds.streamUnsentBytesMax) this.release();
    else this.#reservation.resize(this.#copies * this.#bytes);
  }

  release(): void {
    this.#reservation.release();
  }
}
