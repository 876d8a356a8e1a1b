import type { StreamHeartbeat } from "#proto";

/** Heartbeats are sent together at this interval, in milliseconds, because each wake-up costs CPU time. */
const TICK_MS = 100;
/** Milliseconds before the first heartbeat of a wait. Most requests complete sooner, and cause none. */
const FIRST_MS = 300;
/** The interval in milliseconds, and its growth for each client. The promised recovery time allows both. */
const INTERVAL_MS = 500;
const CLIENT_MS = 2;
/** Milliseconds between two quorum checks while they succeed. Half a tick less, since timers are inexact. */
const CHECK_MS = INTERVAL_MS - TICK_MS / 2;
/** Ticks without a confirmed quorum before clients are told. Their dials would delay a shorter election. */
const UNCONFIRMED_TICKS_MAX = 9;
/** A node that is short of CPU time adds this multiple of its ticks' delay to the interval, up to a limit. */
const LAG_FACTOR = 4;
const LAG_MAX_MS = 500;

/** A stream whose client has requested heartbeats. */
export interface WaitingStream {
  /** Called when a heartbeat is due. Returns undefined if the client is not waiting. */
  heartbeatState(): Pick<StreamHeartbeat, "hasRequests" | "stalled"> | undefined;
  sendHeartbeat(heartbeat: StreamHeartbeat, sent: () => void): void;
}

interface Wait {
  readonly sinceTick: number;
  dueAtMs: number;
  isFirst: boolean;
  isSending: boolean;
}

/**
 * Sends the heartbeats of a node's session and watch streams.
 *
 * Invariant: a waiting client gets each heartbeat when the previous one announced it. The streams' phases are
 * random, so the clients of a failed node notice the failure, and dial, one after another.
 *
 * Invariant: a lost quorum is reported within the same time as if every heartbeat started a quorum check.
 * Heartbeats share the next check, and if that one fails, the heartbeats that report it move closer together.
 * The last is sent earlier by as long as the check was deferred, and the others in proportion.
 */
export class Heartbeats {
  readonly #confirmQuorum: () => Promise<void>;
  readonly #clientCount: () => number;
  readonly #waits = new Map<WaitingStream, Wait>();
  #timer: NodeJS.Timeout | undefined;
  #ticks = 0;
  #tickedAtMs = 0;
  #lateMs = 0;
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  /** When the first heartbeat since the last quorum check was sent. */
  #uncheckedSinceMs: number | undefined;
  /** The milliseconds from that heartbeat to the check of `#unconfirmedSinceTick`. */
  #deferredMs = 0;
  /** The tick of the first quorum check since the last successful one. */
  #unconfirmedSinceTick: number | undefined;

  constructor(confirmQuorum: () => Promise<void>, clientCount: () => number) {
    this.#confirmQuorum = confirmQuorum;
    this.#clientCount = clientCount;
  }

  /** Called when the stream's client may have started to wait. */
  start(stream: WaitingStream): void {
    if (this.#waits.has(stream)) return;
    const nowMs = performance.now();
    this.#waits.set(stream, {
      sinceTick: this.#ticks,
      dueAtMs: nowMs + FIRST_MS,
      isFirst: true,
      isSending: false,
    });
    if (this.#timer !== undefined) return;
    this.#tickedAtMs = nowMs;
    this.#timer = setInterval(() => this.#tick(), TICK_MS).unref();
  }

  #tick(): void {
    const nowMs = performance.now();
    const lateMs = Math.max(0, nowMs - this.#tickedAtMs - TICK_MS);
    // One late tick may follow a pause, which says nothing about the future.
    const lagMs = Math.min(lateMs, this.#lateMs, LAG_MAX_MS);
    this.#lateMs = lateMs;
    this.#tickedAtMs = nowMs;
    this.#ticks += 1;
    const lastDueMs = INTERVAL_MS + CLIENT_MS * this.#clientCount() - TICK_MS;
    let isAwaited = false;
    for (const [stream, wait] of this.#waits) {
      // Without checks between heartbeats, a few waiters among many clients would be told an interval late.
      isAwaited ||= !wait.isFirst;
      const sinceTick = Math.max(this.#unconfirmedSinceTick ?? this.#ticks, wait.sinceTick);
      if (this.#ticks - sinceTick === UNCONFIRMED_TICKS_MAX)
        wait.dueAtMs -= this.#deferredMs * Math.max(0, (wait.dueAtMs - nowMs) / lastDueMs);
      if (wait.dueAtMs > nowMs + TICK_MS / 2) continue;
      const state = stream.heartbeatState();
      if (state === undefined) this.#waits.delete(stream);
      // Heartbeats must not pile up for a client that does not read.
      if (state === undefined || wait.isSending) continue;
      isAwaited = true;
      this.#uncheckedSinceMs ??= nowMs;
      // After a pause, all streams are due together.
      const phase = wait.isFirst || lateMs > TICK_MS ? Math.random() : 1;
      const intervalMs = INTERVAL_MS + phase * CLIENT_MS * this.#clientCount();
      const heartbeat: StreamHeartbeat = {
        $typeName: "quorate.v1.StreamHeartbeat",
        nextMs: Math.round(intervalMs + LAG_FACTOR * lagMs),
        noQuorum: this.#ticks - sinceTick >= UNCONFIRMED_TICKS_MAX,
        hasRequests: state.hasRequests,
        stalled: state.stalled,
      };
      wait.dueAtMs = nowMs + intervalMs;
      wait.isFirst = false;
      wait.isSending = true;
      stream.sendHeartbeat(heartbeat, () => {
        wait.isSending = false;
      });
    }
    const isCheckDue = isAwaited && nowMs - this.#checkedAtMs >= CHECK_MS;
    if (isCheckDue || this.#unconfirmedSinceTick !== undefined) this.#checkQuorum(nowMs);
    if (this.#waits.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#uncheckedSinceMs = undefined;
  }

  #checkQuorum(nowMs: number): void {
    const waitedMs = nowMs - (this.#uncheckedSinceMs ?? nowMs);
    if (this.#unconfirmedSinceTick === undefined) this.#deferredMs = waitedMs;
    this.#unconfirmedSinceTick ??= this.#ticks;
    this.#uncheckedSinceMs = undefined;
    this.#checkedAtMs = nowMs;
    this.#confirmQuorum().then(
      () => {
        this.#unconfirmedSinceTick = undefined;
      },
      // The next tick checks again.
      () => undefined,
    );
  }
}
