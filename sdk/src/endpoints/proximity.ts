import { bounds } from "../bounds.js";

/** A node is about as near as the nearest if its round trip is within this factor, plus `nearMs`. */
const NEAR_FACTOR = 1.5;

/**
 * The round trips to the nodes. A dial's TCP handshake gives the first estimate. A survey replaces it,
 * and pings a node that seems near, because a proxy completes the handshake in place of its node.
 */
export class Proximity {
  readonly #roundTripsMs = new Map<string, number>();
  readonly #surveyed = new Set<string>();
  /** The earliest time of the next survey from each endpoint. */
  readonly #resurveyAtMs = new Map<string, number>();
  /** Short-lived clients, such as most commands, end before the first survey. */
  #surveyAtMs = performance.now() + bounds.moveIntervalMs;
  #wasInconclusive = false;

  /** The fastest handshake counts, because load only ever adds to one. */
  measured({ endpoint, roundTripMs }: { readonly endpoint: string; readonly roundTripMs: number }): void {
    if (!this.wasSurveyed(endpoint)) this.#lower(endpoint, roundTripMs);
  }

  surveyed(endpoint: string, roundTripMs: number): void {
    if (!this.wasSurveyed(endpoint)) this.#roundTripsMs.delete(endpoint);
    this.#surveyed.add(endpoint);
    this.#lower(endpoint, roundTripMs);
  }

  /** Records that a node's pings were too uneven to tell its distance. */
  inconclusive(): void {
    this.#wasInconclusive = true;
  }

  #lower(endpoint: string, roundTripMs: number): void {
    this.#roundTripsMs.set(endpoint, Math.min(roundTripMs, this.roundTripMs(endpoint) ?? roundTripMs));
  }

  wasSurveyed(endpoint: string): boolean {
    return this.#surveyed.has(endpoint);
  }

  /** Whether a survey has shown that no other node can be much nearer. */
  isLocal(endpoint: string): boolean {
    return this.wasSurveyed(endpoint) && (this.roundTripMs(endpoint) ?? 0) <= bounds.nearMs;
  }

  roundTripMs(endpoint: string): number | undefined {
    return this.#roundTripsMs.get(endpoint);
  }

  /** Whether another node is known to be much nearer. */
  isFar(endpoint: string): boolean {
    const ownMs = this.roundTripMs(endpoint) ?? 0;
    if (ownMs <= bounds.nearMs) return false;
    return ownMs > NEAR_FACTOR * Math.min(...this.#roundTripsMs.values()) + bounds.nearMs;
  }

  /** Whether the node was measured, and is about as near as the nearest. */
  isNear(endpoint: string): boolean {
    return this.#roundTripsMs.has(endpoint) && !this.isFar(endpoint);
  }

  forget(endpoint: string): void {
    this.#roundTripsMs.delete(endpoint);
    this.#surveyed.delete(endpoint);
    this.#resurveyAtMs.delete(endpoint);
  }

  /** Drops the endpoint's measurement. Even an idle client surveys again, but not before `untilMs`. */
  failed(endpoint: string, untilMs: number): void {
    this.forget(endpoint);
    this.#scheduleSurvey(untilMs);
  }

  /**
   * An inconclusive survey is repeated at a random time. A failure or a watch event reaches a whole fleet at
   * once, and its simultaneous pings would saturate a proxy that was already too busy to be measured.
   */
  #scheduleSurvey(earliestMs: number): void {
    this.#surveyAtMs = Math.max(this.#surveyAtMs, earliestMs);
    if (!this.#wasInconclusive) return;
    this.#wasInconclusive = false;
    // The jitter comes after the other delays, which would otherwise absorb it.
    const dueAtMs = Math.max(this.#surveyAtMs, ...this.#resurveyAtMs.values());
    this.#surveyAtMs = dueAtMs + Math.random() * bounds.moveRetryMs;
  }

  /**
   * Whether the user of a node should start a survey. `delayMs` spreads the surveys of a fleet. An idle user
   * does not repeat an inconclusive survey, because a fleet's pings can be what keeps a proxy busy.
   */
  claimSurvey(endpoint: string, nowMs: number, delayMs: number, isIdle = false): boolean {
    if (this.isLocal(endpoint) || (isIdle && this.#wasInconclusive)) return false;
    if (this.#wasInconclusive) this.#scheduleSurvey(nowMs);
    if (nowMs < Math.max(this.#surveyAtMs, this.#resurveyAtMs.get(endpoint) ?? 0) + delayMs) return false;
    this.#resurveyAtMs.set(endpoint, nowMs + bounds.moveRetryMs);
    return true;
  }
}
