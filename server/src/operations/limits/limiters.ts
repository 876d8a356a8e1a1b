import { hostAndPort } from "#common/address";
import { bounds } from "../../bounds.ts";
import type { Failure } from "../../node/failure.ts";
import type { Node } from "../../node/node.ts";
import { networkOf } from "../../options/addresses.ts";
import { operationBounds } from "../bounds.ts";
import type { Lane, Reservation, ResponseMemory } from "./response-memory.ts";
import { UnreadResponses } from "./unread-responses.ts";
import type { UnsentBytes } from "./unsent-bytes.ts";

/** The limits of each user at a node; 0 for none. Callers without a user are limited by address. */
export interface LimiterBounds {
  /** Maximum requests per second. This is also the burst size. */
  readonly userRequestsPerSecondMax: number;
  /** Requests that wait for a response, or whose response is unread. */
  readonly userRequestsInFlightMax: number;
}

export type LimitedBy = "rate" | "in flight" | "answers";

/** A connection's small responses have their own lane, so that they wait only for each other. */
function laneOf(address: string, bytes: number): Lane {
  const assuredBytes = operationBounds.streamUnsentBytesMin;
  return bytes > assuredBytes
    ? { name: address, assuredBytes: 0 }
    : { name: `${address} small`, assuredBytes };
}

/** Once there are this many limiters, those that were idle for a second are forgotten. */
const LIMITERS_KEPT = 10_000;
const IDLE_MS = 1_000;

/**
 * Rate limiters, one for each user, so that no user can take all of a node's capacity. Requests beyond the
 * limits are rejected before any work is done for them, and the requests of others go on. Keepalives and
 * administration are not counted.
 */
export class Limiters {
  /** Rejected requests, by the limit that they exceeded. */
  readonly rejected = new Map<LimitedBy, number>([
    ["rate", 0],
    ["in flight", 0],
    ["answers", 0],
  ]);
  readonly unread = new UnreadResponses();
  readonly #limits: LimiterBounds;
  readonly #node: Pick<Node, "machine">;
  readonly #limiters = new Map<string, Limiter>();

  constructor(limits: LimiterBounds, node: Pick<Node, "machine">) {
    this.#limits = limits;
    this.#node = node;
  }

  /**
   * Returns the limiter for a user or, if `user` is "", for the address in `peer` (host:port). An IPv6
   * network counts as one address.
   */
  of(user: string, peer: string): Limiter {
    const name = user === "" ? networkOf(addressOf(peer)) : user;
    const known = this.#limiters.get(name);
    if (known !== undefined) return known;
    if (this.#limiters.size >= LIMITERS_KEPT) this.#forgetIdle();
    const limiter = new Limiter(
      name,
      () => this.#rateOf(user),
      this.#limits.userRequestsInFlightMax,
      this.rejected,
      this.unread,
    );
    this.#limiters.set(name, limiter);
    return limiter;
  }

  #rateOf(user: string): number {
    const own = user === "" ? undefined : this.#node.machine.auth.person(user)?.requestsPerSecondMax;
    return own ?? this.#limits.userRequestsPerSecondMax;
  }

  #forgetIdle(): void {
    const nowMs = performance.now();
    for (const [name, limiter] of this.#limiters) if (limiter.isIdle(nowMs)) this.#limiters.delete(name);
  }
}

/** Returns the host of a client's host:port, or "" if its address is unknown. */
export function addressOf(peer: string): string {
  return hostAndPort(peer)?.host ?? "";
}

/**
 * The requests of one user: a token bucket, a limit of requests in flight, and backpressure by unread
 * responses.
 */
export class Limiter {
  readonly #name: string;
  readonly #rate: () => number;
  readonly #inFlightMax: number;
  readonly #rejected: Map<LimitedBy, number>;
  /** Shared by all limiters. */
  readonly #unread: UnreadResponses;
  #inFlight = 0;
  /** The tokens in the bucket; undefined before the first rate-limited request. */
  #tokens: number | undefined;
  #filledAtMs = 0;

  constructor(
    name: string,
    rate: () => number,
    inFlightMax: number,
    rejected: Map<LimitedBy, number>,
    unread: UnreadResponses,
  ) {
    this.#name = name;
    this.#rate = rate;
    this.#inFlightMax = inFlightMax;
    this.#rejected = rejected;
    this.#unread = unread;
  }

  /**
   * Admits a request or returns the reason for rejecting it. `end` must be called for each admitted request.
   */
  begin(): Failure | undefined {
    if (this.#inFlightMax !== 0 && this.#inFlight >= this.#inFlightMax) {
      return this.#reject("in flight", `${this.#inFlightMax} requests in flight at this node`);
    }
    const rate = this.#rate();
    if (rate !== 0) {
      const nowMs = performance.now();
      const tokens = Math.min(rate, (this.#tokens ?? rate) + ((nowMs - this.#filledAtMs) * rate) / 1_000);
      this.#filledAtMs = nowMs;
      this.#tokens = tokens;
      if (tokens < 1) {
        const retryAfterMs = Math.ceil(((1 - tokens) * 1_000) / rate);
        return this.#reject(
          "rate",
          `${rate} ${rate === 1 ? "request" : "requests"} per second at this node`,
          retryAfterMs,
        );
      }
      this.#tokens = tokens - 1;
    }
    this.#inFlight += 1;
    return undefined;
  }

  /** Ends `count` requests that completed or were abandoned. */
  end(count = 1): void {
    this.#inFlight -= count;
  }

  /** Counts a response that cannot wait in whichever budget has room, or returns an error. */
  takeAnyMemory(address: string, bytes: number): Reservation | Failure {
    if (this.hasMemory(address, bytes)) return this.takeMemory(address, bytes);
    if (this.#unread.large.fits(this, bytes)) return this.#unread.large.take(this, bytes);
    return this.#reject("answers", "unread responses at this node");
  }

  /** Whether a response fits now. `address` (host:port) identifies its connection. */
  hasMemory(address: string, bytes: number): boolean {
    return this.#budgetFor(address, bytes).fits(this, bytes, laneOf(address, bytes));
  }

  /** Counts a response that is about to be sent. */
  takeMemory(address: string, bytes: number): Reservation {
    const { paged } = this.#unread;
    const { resize, release } = this.#budgetFor(address, bytes).take(this, bytes, laneOf(address, bytes));
    const weight = Math.max(operationBounds.unreadSettledWeight, paged.bytesMax / bounds.unreadBytesMax);
    if (bytes <= operationBounds.streamUnsentBytesMin || weight >= 1) return { resize, release };
    const settling = setTimeout(
      () => resize(Math.ceil(weight * bytes)),
      operationBounds.unreadSettledMs,
    ).unref();
    return {
      resize,
      release: () => {
        clearTimeout(settling);
        release();
      },
    };
  }

  /** Reserves memory for a response that does not fit now. */
  awaitMemory(address: string, bytes: number, granted: () => void, isGone: () => boolean): Reservation {
    const waiter = { isGone, stalled: () => this.#unread.countStall() };
    return this.#budgetFor(address, bytes).reserve(this, bytes, granted, laneOf(address, bytes), waiter);
  }

  #budgetFor(address: string, bytes: number): ResponseMemory {
    const { paged, spare } = this.#unread;
    const isMedium =
      bytes > operationBounds.streamUnsentBytesMin && bytes <= operationBounds.unreadMediumBytes;
    return isMedium && !paged.fits(this, bytes, laneOf(address, bytes)) ? spare : paged;
  }

  /** Whether a large read of this connection waits for memory. */
  isAwaitingMemory(address: string): boolean {
    return this.#unread.paged.isBlocked(address) || this.#unread.spare.isBlocked(address);
  }

  /** Reserves memory for a large response: see {@link ResponseMemory.reserve}. */
  reserve(bytes: number, granted: () => void): Reservation {
    return this.#unread.large.reserve(this, bytes, granted);
  }

  /** Whether `reserve` would not have to wait. */
  canReserve(bytes: number): boolean {
    return this.#unread.large.isAvailable(this, bytes);
  }

  /** Reserves memory for building a response of up to `bounds.unreservedBytesMax`. */
  reserveSmall(granted: () => void): Reservation {
    return this.#unread.small.reserve(this, bounds.unreservedBytesMax, granted);
  }

  /** The unsent replies of all streams of the node. */
  get unsentBytes(): UnsentBytes {
    return this.#unread.streams;
  }

  /** Counts an unread response as in flight, until `end` is called. */
  hold(): void {
    this.#inFlight += 1;
  }

  /** Whether the limiter can be evicted, because it is equivalent to a new one. */
  isIdle(nowMs: number): boolean {
    return this.#inFlight === 0 && nowMs - this.#filledAtMs > IDLE_MS;
  }

  #reject(bound: LimitedBy, limit: string, retryAfterMs?: number): Failure {
    this.#rejected.set(bound, (this.#rejected.get(bound) ?? 0) + 1);
    const when = retryAfterMs === undefined ? "after a delay" : `in ${retryAfterMs} ms`;
    const message = `${this.#name} has reached the limit of ${limit}: try again ${when}`;
    return {
      kind: "failure",
      code: "OVERLOADED",
      message,
      ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
    };
  }
}

/** The limiter for clients that are exempt from limits. */
export const unlimited = new Limiter("", () => 0, 0, new Map(), new UnreadResponses());
