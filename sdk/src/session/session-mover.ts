import type { SessionWelcome } from "@quorate/proto";
import { bounds } from "../bounds.js";
import { Unavailable } from "../errors/quorate-error.js";
import { Departure, type DepartureReason, type MovingSession } from "./departure.js";
import { dialOne } from "./dialer.js";
import type { SessionStream } from "./session-stream.js";

type SilentStream = Pick<SessionStream, "endpoint" | "heardAtMs">;

/**
 * Moves a working session to a better endpoint: to the leader's when a server names it, or to another node
 * when the present one has no quorum, or is silent while the cluster has another leader. The present stream
 * stays in use until the new one is welcomed, so a target that cannot be reached (behind a NAT, say) costs
 * nothing. Moves are rate-limited.
 */
export class Mover {
  readonly #options: MovingSession;
  readonly #unreachableUntilMs = new Map<string, number>();
  /** Where the leader was last said to be. */
  #leader: string | undefined;
  #nextMoveAtMs = 0;
  #refusedSinceMs: number | undefined;
  #silencePatienceMs = bounds.silencePatienceMs;
  #moving = false;
  #departure: Departure | undefined;
  #stopped = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: MovingSession) {
    this.#options = options;
  }

  /** Endpoint of the leader, as last heard; undefined when it could not be reached. */
  get leader(): string | undefined {
    return this.#leader;
  }

  /** A server says that the leader is at `endpoint`; undefined if the session is not to follow it. */
  towards(endpoint: string | undefined): void {
    this.#leader = endpoint;
    this.#consider();
  }

  /** The present node refused operations for lack of a quorum. */
  refused(): void {
    const nowMs = performance.now();
    this.#refusedSinceMs ??= nowMs;
    const patienceMs = bounds.noQuorumPatienceMs + this.#options.pool.stagger.suspicionMs;
    if (nowMs - this.#refusedSinceMs >= patienceMs) void this.#moveElsewhere(nowMs);
  }

  /**
   * The present node has owed answers for `silentMs` and said nothing since. It may hang or be cut off, or
   * the whole cluster may be slow. To find out, another node is asked to take the session over, and answers
   * as soon as there is a leader: if the leader is not the silent node, the session moves there.
   */
  silent(stream: SilentStream, silentMs: number): void {
    if (silentMs < this.#silencePatienceMs + this.#options.pool.stagger.suspicionMs) return;
    const { endpoint, heardAtMs } = stream;
    const isReplaced = ({ leaderEndpoint }: SessionWelcome): boolean => {
      const isAnother = leaderEndpoint !== "" && leaderEndpoint !== endpoint;
      const replaced = isAnother && stream.heardAtMs === heardAtMs;
      const patienceMs = replaced ? bounds.silencePatienceMs : 2 * this.#silencePatienceMs;
      this.#silencePatienceMs = Math.min(patienceMs, bounds.silencePatienceMaxMs);
      if (replaced) this.#options.pool.hangs(endpoint);
      return replaced;
    };
    // Leader hints that arrived during this attempt had to wait for it.
    void this.#moveElsewhere(performance.now(), isReplaced).then(() => this.#consider());
  }

  /**
   * The session cannot be renewed on this stream: moves it to any node that welcomes it, if that `isNeeded`
   * by then.
   */
  leave({ endpoint }: SilentStream, isNeeded: () => boolean): void {
    const { pool } = this.#options;
    // A move that is under way gets a head start, but it may hang or decide to stay.
    const delayMs = this.#moving ? pool.stagger.moveBackoffMs(0) : 0;
    this.#depart({ endpoint, isNeeded, onMove: () => pool.hangs(endpoint) }, delayMs);
  }

  /** The node of this stream stops. It still serves its sessions, so they leave one after another. */
  dismissed({ endpoint }: SilentStream, isNeeded: () => boolean): void {
    this.#depart({ endpoint, isNeeded }, this.#options.pool.stagger.dismissalMs);
  }

  #depart(reason: DepartureReason, delayMs: number): void {
    if (this.#stopped || this.#departure?.isUnderWay) return;
    this.#departure?.stop();
    this.#departure = new Departure(this.#options, reason);
    void this.#departure.run(delayMs);
  }

  async #moveElsewhere(nowMs: number, isBetter?: (welcome: SessionWelcome) => boolean): Promise<void> {
    if (this.#moving || this.#stopped || this.#departure?.isUnderWay || nowMs < this.#nextMoveAtMs) return;
    const present = this.#options.current();
    const others = this.#options.pool.candidates(nowMs).filter((endpoint) => endpoint !== present);
    if (others.length > 0) await this.#move(others, isBetter);
  }

  /** The present node served an operation. */
  served(): void {
    this.#refusedSinceMs = undefined;
  }

  stop(): void {
    this.#stopped = true;
    this.#departure?.stop();
    clearTimeout(this.#timer);
  }

  #consider(): void {
    const target = this.#leader;
    const present = this.#options.current();
    if (this.#stopped || this.#moving || target === undefined || present === undefined || target === present)
      return;
    const nowMs = performance.now();
    if (nowMs < (this.#unreachableUntilMs.get(target) ?? 0)) return;
    if (nowMs < this.#nextMoveAtMs) {
      // The hint stands until a newer one: look again when moving is allowed.
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => this.#consider(), this.#nextMoveAtMs - nowMs);
      this.#timer.unref();
      return;
    }
    void this.#move([target]);
  }

  async #move(
    targets: readonly string[],
    isBetter: (welcome: SessionWelcome) => boolean = () => true,
  ): Promise<void> {
    this.#moving = true;
    this.#nextMoveAtMs = performance.now() + bounds.moveIntervalMs;
    try {
      for (const target of targets) {
        const { hello, handlers, pool, expired, adopt } = this.#options;
        const dialled = await dialOne(target, hello(), handlers, pool);
        if (!(dialled instanceof Error)) {
          if (this.#stopped) dialled.stream.destroy(new Unavailable("the session has ended"));
          else if (!isBetter(dialled.welcome)) dialled.stream.destroy(new Unavailable("no longer needed"));
          else {
            this.#unreachableUntilMs.delete(target);
            this.#refusedSinceMs = undefined;
            this.#moving = false;
            adopt(dialled);
          }
          return;
        }
        if (this.#stopped) return;
        if (dialled.code === "SESSION_EXPIRED") {
          expired(dialled);
          return;
        }
        const isGone = dialled.code === "UNAVAILABLE" || dialled.code === "HISTORY_CHANGED";
        if (target === this.#leader && isGone) {
          this.#leader = undefined;
          this.#rememberUnreachable(target);
        }
      }
    } finally {
      this.#moving = false;
    }
  }

  #rememberUnreachable(endpoint: string): void {
    const nowMs = performance.now();
    for (const [other, untilMs] of this.#unreachableUntilMs) {
      if (untilMs <= nowMs) this.#unreachableUntilMs.delete(other);
    }
    this.#unreachableUntilMs.set(endpoint, nowMs + bounds.moveRetryMs);
  }
}
