import { bounds } from "../../bounds.ts";
import { operationBounds } from "../bounds.ts";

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

/** A read that waits in a lane. */
export interface Waiter {
  /** No memory is kept free for a client that is gone. */
  isGone(): boolean;
  /** Called once if other lanes hold the memory and free none. The read keeps waiting. */
  stalled(): void;
}

interface Claim {
  readonly owner: object;
  readonly lane: Lane | undefined;
  readonly waiter?: Waiter | undefined;
  /** For how long it has waited for other lanes, since one of them last made room. */
  stalledMs: number;
  bytes: number;
}

/** The part of its owner's memory that counts against an empty lane. One owner gets at most four fifths. */
const EMPTY_LANE_WEIGHT = 1 / 4;
/** Milliseconds between checks for stalled reads. A pause of the node counts as only one interval. */
const CHECK_MS = 250;

/**
 * A node's memory budget for responses. A read that does not fit waits, and holds no data meanwhile.
 *
 * Invariant: a reservation is granted only if its owner's new total does not exceed the memory that was free,
 * so a user who does not read responses cannot starve the others. With lanes, half of the budget is kept for
 * those that hold nothing, so a few slow clients cannot starve any other, whoever owns them.
 *
 * A read is reported as stalled after `operationBounds.unreadStalledMs`, unless the queue advances, slow clients keep
 * reading, or its own lane has a response unread. It is never rejected: a congested link looks the same.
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
  /** Whether memory was released since the waiting claims were last considered. */
  #hasReleased = false;
  /** Whether released memory went to an empty lane since the last check. */
  #hasAdvanced = false;
  #nextCheck: NodeJS.Timeout | undefined;
  #areSlowClientsReading = (): boolean => false;

  constructor(bytesMax = bounds.largeResponsesBytesMax) {
    this.bytesMax = bytesMax;
    this.#freeBytes = bytesMax;
  }

  /** Takes a function that tells whether slow clients are reading, and so will free memory. */
  observeSlowClients(areReading: () => boolean): void {
    this.#areSlowClientsReading = areReading;
  }

  /** The part of the budget that is in use. Assured bytes can take it above 1. */
  get usedShare(): number {
    return 1 - this.#freeBytes / this.bytesMax;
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
    const claim = { owner, lane, bytes, stalledMs: 0 };
    this.#add(claim, bytes);
    return this.#reservationOf(claim);
  }

  /** Reserves `bytes`, capped at the total limit, and then calls `granted` asynchronously. */
  reserve(owner: object, bytes: number, granted: () => void, lane?: Lane, waiter?: Waiter): Reservation {
    const claim = { owner, lane, waiter, stalledMs: 0, bytes: Math.min(bytes, this.bytesMax) };
    this.#waiting.set(claim, granted);
    if (waiter !== undefined) this.#scheduleCheck();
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
        if (!this.#waiting.has(claim)) this.#hasReleased = true;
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
    const hasReleased = this.#hasReleased;
    this.#hasReleased = false;
    this.#blocked.clear();
    this.#awaitedBytes = 0;
    for (const [claim, granted] of this.#waiting) {
      const { owner, lane, bytes } = claim;
      const queue = lane?.name ?? owner;
      if (this.#blocked.has(queue) || !this.fits(owner, bytes, lane)) {
        if (this.#hasEmptyLane(claim) && !claim.waiter?.isGone()) this.#awaitedBytes ||= bytes;
        this.#blocked.add(queue);
        continue;
      }
      if (hasReleased && this.#hasEmptyLane(claim)) this.#hasAdvanced = true;
      this.#waiting.delete(claim);
      this.#add(claim, bytes);
      granted();
    }
  }

  #scheduleCheck(): void {
    this.#nextCheck ??= setTimeout(() => {
      this.#nextCheck = undefined;
      this.#reportStalled();
      if (this.#waiting.size > 0) this.#scheduleCheck();
    }, CHECK_MS).unref();
  }

  #reportStalled(): void {
    const isMoving = this.#hasAdvanced || this.#areSlowClientsReading();
    for (const claim of this.#waiting.keys()) {
      if (claim.stalledMs >= operationBounds.unreadStalledMs) continue;
      const isStalled = !isMoving && this.#hasEmptyLane(claim);
      claim.stalledMs = isStalled ? claim.stalledMs + CHECK_MS : 0;
      if (claim.stalledMs >= operationBounds.unreadStalledMs) claim.waiter?.stalled();
    }
    this.#hasAdvanced = false;
  }

  #hasEmptyLane({ lane }: Claim): boolean {
    return lane !== undefined && this.#heldBy(lane.name) === 0;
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
