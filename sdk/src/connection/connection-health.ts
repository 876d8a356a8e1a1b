import type { StreamHeartbeat } from "@quorate/proto";
import { bounds } from "../bounds.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { downloadProgress } from "../endpoints/transfer-progress.js";
import type { Connection } from "./connection.js";
import { ping } from "./ping.js";
import { survey } from "./survey.js";

/** The user of a connection. */
export interface HealthUser {
  /** Whether the client expects anything on the connection. */
  isWaiting(): boolean;
  /**
   * Returns undefined if the node sends heartbeats. Otherwise a ping takes their place, and this returns the
   * bytes of the requests that it may queue behind.
   */
  bytesBeforePing(): number | undefined;
  /** Called when `isFailing` has changed. */
  onChange(): void;
}

/** Silence is counted in this many steps, so that a blocked event loop only delays the count. */
const STEPS = 5;
const STEP_MS = bounds.silenceTimeoutMs / STEPS;
/** The slowest supported link, 1.2 Mbit/s. Only a heartbeat can report that an upload advances. */
const UPLOAD_BYTES_PER_MS = 150;

/**
 * Decides whether a node serves a connection. Sessions, watches and unary calls have no other detector.
 *
 * Invariant: while the user waits, the connection is failing once a response or heartbeat is overdue and no
 * data has arrived for `silenceTimeoutMs`, or once a heartbeat reports that the node has no quorum.
 *
 * A verdict closes nothing. The user leaves only once another connection works, so a wrong verdict costs a
 * dial, and a node that recovers first keeps its clients.
 */
export class ConnectionHealth {
  readonly #connection: Connection;
  readonly #pool: EndpointPool;
  readonly #user: HealthUser;
  /** When the next response or heartbeat is due; undefined while the user does not wait. */
  #dueAtMs: number | undefined;
  /** The time for which the node has announced its next heartbeat. */
  #announcedAtMs = 0;
  /** Set while something is overdue. */
  #silence:
    | { steps: number; extraMs: number; isShort?: true; readonly hasProgressed: () => boolean }
    | undefined;
  #timer: NodeJS.Timeout | undefined;
  #cancelPing: (() => void) | undefined;
  #isFailing = false;

  constructor(connection: Connection, pool: EndpointPool, user: HealthUser) {
    this.#connection = connection;
    this.#pool = pool;
    this.#user = user;
  }

  get isFailing(): boolean {
    return this.#isFailing;
  }

  /**
   * Called when the user has sent a request. If another connection has failed since this one last responded,
   * an urgent request waits for one step only: its caller may have waited for that connection already.
   */
  wait(isUrgent = false): void {
    if (this.#dueAtMs === undefined) this.#expect(this.#pool.pacing.responseMs);
    if (!isUrgent || this.#isFailing || this.#silence || !this.#pool.isSuspect(this.#connection)) return;
    this.#silence = {
      steps: STEPS - 1,
      isShort: true,
      extraMs: 0,
      hasProgressed: downloadProgress(this.#connection.channel),
    };
    this.#schedule(STEP_MS);
  }

  /**
   * Called when the node has served something. The next response is due within `nextMs`. `isIdle` is true for
   * what the application has not requested, such as a heartbeat or a keepalive.
   */
  served(nextMs = this.#pool.pacing.responseMs, isIdle = false): void {
    const connection = this.#connection;
    const pool = this.#pool;
    const wasFailing = this.#isFailing;
    connection.responded();
    this.#isFailing = false;
    this.#endSilence();
    if (this.#user.isWaiting()) this.#expect(nextMs);
    else this.#dueAtMs = undefined;
    if (
      pool.hasSeveral &&
      pool.proximity.takeSurvey(connection.endpoint, performance.now(), pool.pacing.surveyMs, isIdle)
    )
      void survey(pool, connection);
    if (wasFailing) this.#user.onChange();
  }

  /** `isService` is false if the node is alive, but does not receive or accept the user's requests. */
  heartbeat({ nextMs, noQuorum }: StreamHeartbeat, isService: boolean): void {
    this.#announcedAtMs = performance.now() + nextMs;
    if (noQuorum) this.#fail();
    else if (isService) {
      this.#schedule(nextMs + STEP_MS);
      this.served(nextMs, true);
    }
  }

  /** Called when a node that is cut off rejects a request. The user has not been served since `sinceMs`. */
  rejected(sinceMs: number): void {
    if (performance.now() - sinceMs >= this.#pool.pacing.responseMs + bounds.silenceTimeoutMs) this.#fail();
  }

  /** Called when the user may have stopped waiting without being served. */
  settled(): void {
    if (this.#user.isWaiting() && !this.#connection.closed.aborted) return;
    this.#endSilence();
    this.#dueAtMs = undefined;
  }

  #endSilence(): void {
    this.#cancelPing?.();
    this.#cancelPing = undefined;
    this.#silence = undefined;
  }

  #expect(ms: number): void {
    this.#dueAtMs = Math.max(performance.now() + ms, this.#announcedAtMs, this.#dueAtMs ?? 0);
    // A running timer stays, since setting one for each response would be slow.
    if (this.#timer === undefined) this.#schedule(ms + STEP_MS);
  }

  #schedule(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#step(), delayMs).unref();
  }

  #step(): void {
    this.#timer = undefined;
    this.settled();
    if (this.#dueAtMs === undefined || this.#isFailing) return;
    const leftMs = this.#silence ? 0 : this.#dueAtMs + STEP_MS - performance.now();
    this.#schedule(leftMs >= 1 ? leftMs : STEP_MS);
    if (leftMs >= 1) return;
    this.#silence ??= { steps: 0, extraMs: 0, hasProgressed: downloadProgress(this.#connection.channel) };
    const silence = this.#silence;
    silence.steps = silence.hasProgressed() ? 0 : silence.steps + 1;
    if (silence.steps >= STEPS + Math.floor(silence.extraMs / STEP_MS)) this.#fail();
    else if (this.#cancelPing === undefined && silence.steps % 3 === 1) this.#ping(silence);
  }

  #ping(silence: { extraMs: number }): void {
    const bytes = this.#user.bytesBeforePing();
    if (bytes === undefined) return;
    const delayMs = bytes / UPLOAD_BYTES_PER_MS + 2 * this.#connection.roundTripMs;
    silence.extraMs = Math.max(silence.extraMs, delayMs);
    const done = (clients: number | undefined): void => {
      this.#cancelPing = undefined;
      if (clients !== undefined)
        this.served(bounds.silenceTimeoutMs + this.#pool.pacing.spreadMs(clients), true);
    };
    this.#cancelPing = ping(this.#connection, this.#pool.history.id, done, () => {
      // The node is alive, and probably waits for an election.
      silence.extraMs = delayMs + bounds.silenceTimeoutMs;
    });
  }

  #fail(): void {
    if (this.#isFailing) return;
    this.#isFailing = true;
    // A shortened wait is no evidence against the node or the other connections.
    if (!this.#silence?.isShort) this.#pool.suspect(this.#connection.endpoint, performance.now());
    this.#user.onChange();
  }
}
