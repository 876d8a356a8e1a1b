import { bounds } from "../../bounds.js";

/** The memory of one response, until it is sent or its client is gone. */
export interface Reservation {
  /** Sets the reserved bytes to the response's real size, without waiting. */
  resize(bytes: number): void;
  /** Frees the memory, or stops waiting for it. */
  release(): void;
}

/** Responses that share a fate: when their client stops reading, they all stay in memory. */
export interface Lane {
  readonly name: string;
  /** The bytes that the lane may hold even if no memory is free. */
  readonly assuredBytes: number;
}

interface Claim {
  readonly owner: object;
  readonly lane: Lane | undefined;
  readonly isGone?: (() => boolean) | undefined;
  bytes: number;
}

/** The part of its owner's memory that counts against an empty lane. One owner gets at most four fifths. */
const EMPTY_LANE_WEIGHT = 1 / 4;

/**
 * A node's memory budget for responses. A read that does not fit waits, and holds no data meanwhile.
 *
 * Invariant: a reservation is granted only if its owner's new total does not exceed the memory that was free,
 * so a user who does not read responses cannot starve the others. With lanes, half of the budget is kept for
 * those that hold nothing, so a few slow clients cannot starve any other, whoever owns them.
 */
export class ResponseMemory {
  readonly bytesMax: number;
  #freeBytes: number;
  /** The bytes of each owner, and of each lane by its name. */
  readonly #held = new Map<object | string, number>();
  /** In order of arrival, with the function to call when the claim is granted. */
  readonly #waiting = new Map<Claim, () => void>();
  /** The lanes, and owners without one, whose next request did not fit. Each keeps its order. */
  readonly #blocked = new Set<object | string>();
  /** The size of the first waiting request of an empty lane. Later requests must leave that much free. */
  #awaitedBytes = 0;
  #isScheduled = false;

  constructor(bytesMax = bounds.largeResponsesBytesMax) {
    this.bytesMax = bytesMax;
    this.#freeBytes = bytesMax;
  }

  /** Whether `bytes` are free for this owner, and no other request is waiting. */
  isAvailable(owner: object, bytes: number): boolean {
    return this.#waiting.size === 0 && this.fits(owner, bytes);
  }

  /** Whether the rule allows these bytes now. */
  fits(owner: object, bytes: number, lane?: Lane): boolean {
    const owned = this.#heldBy(owner);
    if (lane === undefined) return owned + bytes <= this.#freeBytes;
    const held = this.#heldBy(lane.name);
    const reserveBytes = held > 0 ? this.bytesMax / 2 : owned * EMPTY_LANE_WEIGHT;
    return held < lane.assuredBytes || reserveBytes + this.#awaitedBytes + bytes <= this.#freeBytes;
  }

  /** Whether a request of the lane with this name waits for memory. */
  isBlocked(lane: string): boolean {
    return this.#blocked.has(lane);
  }

  /** Counts `bytes` at once, whether or not they fit. */
  take(owner: object, bytes: number, lane?: Lane): Reservation {
    const claim = { owner, lane, bytes };
    this.#add(claim, bytes);
    return this.#reservationOf(claim);
  }

  /**
   * Reserves `bytes`, capped at the total limit, and then calls `granted` asynchronously. No memory is kept
   * free for a request whose client `isGone`.
   */
  reserve(
    owner: object,
    bytes: number,
    granted: () => void,
    lane?: Lane,
    isGone?: () => boolean,
  ): Reservation {
    const claim = { owner, lane, isGone, bytes: Math.min(bytes, this.bytesMax) };
    this.#waiting.set(claim, granted);
    this.#schedule();
    return this.#reservationOf(claim);
  }

  #reservationOf(claim: Claim): Reservation {
    const resize = (to: number): void => {
      if (!this.#waiting.has(claim)) this.#add(claim, to - claim.bytes);
      claim.bytes = to;
      this.#schedule();
    };
    return {
      resize,
      release: () => {
        resize(0);
        this.#waiting.delete(claim);
      },
    };
  }

  #schedule(): void {
    if (this.#isScheduled || this.#waiting.size === 0) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.#grant();
    });
  }

  #grant(): void {
    this.#blocked.clear();
    this.#awaitedBytes = 0;
    for (const [claim, granted] of this.#waiting) {
      const { owner, lane, bytes } = claim;
      const queue = lane?.name ?? owner;
      if (this.#blocked.has(queue) || !this.fits(owner, bytes, lane)) {
        if (lane !== undefined && this.#heldBy(lane.name) === 0 && !claim.isGone?.())
          this.#awaitedBytes ||= bytes;
        this.#blocked.add(queue);
        continue;
      }
      this.#waiting.delete(claim);
      this.#add(claim, bytes);
      granted();
    }
  }

  #heldBy(holder: object | string): number {
    return this.#held.get(holder) ?? 0;
  }

  #add({ owner, lane }: Claim, bytes: number): void {
    for (const holder of lane === undefined ? [owner] : [owner, lane.name]) {
      const held = this.#heldBy(holder) + bytes;
      if (held === 0) this.#held.delete(holder);
      else this.#held.set(holder, held);
    }
    this.#freeBytes -= bytes;
  }
}
