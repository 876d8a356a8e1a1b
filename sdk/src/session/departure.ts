import { DialRace } from "../endpoints/dial-race.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { InterruptiblePause } from "../endpoints/interruptible-pause.js";
import { type QuorateError, Unavailable } from "../errors/quorate-error.js";
import { type Dialled, dialOne } from "./dialer.js";
import type { Hello, StreamHandlers } from "./session-stream.js";

/** What moving needs from a session. */
export interface MovingSession {
  readonly pool: EndpointPool;
  readonly handlers: StreamHandlers;
  readonly hello: () => Hello;
  /** The endpoint of the current stream; undefined while there is none. */
  readonly current: () => string | undefined;
  /** Milliseconds for which the session is still valid. */
  readonly validMs: () => number;
  /** Makes a welcomed stream the current one. */
  readonly adopt: (dialled: Dialled) => void;
  /** A server said that the session is gone. */
  readonly expired: (error: QuorateError) => void;
}

/** Which node to leave, and why. */
export interface DepartureReason {
  readonly endpoint: string;
  /** Whether the session is still on that node, and still has to leave it. */
  readonly isNeeded: () => boolean;
  /** Called just before the session moves. */
  readonly onMove?: () => void;
}

/** Steps of the backoff that are skipped when the cluster has no quorum. */
const NO_QUORUM_STEPS = 2;

/**
 * Moves a session of a crowd to a random other node, and retries with backoff for as long as that is needed.
 * Its own endpoint is tried last, since it may be a load balancer, and only once if there are others.
 */
export class Departure {
  readonly #session: MovingSession;
  readonly #reason: DepartureReason;
  readonly #race = new DialRace<"over">();
  readonly #pause = new InterruptiblePause();
  readonly #withoutQuorum = new Set<string>();

  constructor(session: MovingSession, reason: DepartureReason) {
    this.#session = session;
    this.#reason = reason;
  }

  get isUnderWay(): boolean {
    return this.#race.outcome === undefined && this.#reason.isNeeded();
  }

  /** Begins to dial after `delayMs`. */
  async run(delayMs: number): Promise<void> {
    const { pool, validMs } = this.#session;
    if (delayMs > 0) await this.#wait(delayMs);
    for (let step = 0; this.isUnderWay; step++) {
      const targets = this.#targets(step === 0);
      for (const target of targets) {
        if (!this.isUnderWay) return;
        // The backoff is the head start of a round's last attempt.
        const headStartMs = target === targets.at(-1) ? 0 : pool.stagger.headStartMs(validMs());
        await this.#race.run(target, headStartMs, () => this.#attempt(target));
      }
      await this.#wait(pool.stagger.moveBackoffMs(step));
      if (this.#isQuorumLost) {
        step += NO_QUORUM_STEPS;
        await this.#wait(pool.stagger.moveBackoffMs(step));
      }
    }
  }

  stop(): void {
    this.#race.win("over");
    this.#pause.wake();
  }

  /** Whether the session's node is running and most nodes are no better: dials only slow an election. */
  get #isQuorumLost(): boolean {
    const isMajority = this.#withoutQuorum.size > this.#session.pool.endpoints.length / 2;
    return isMajority && this.#withoutQuorum.has(this.#reason.endpoint);
  }

  async #wait(ms: number): Promise<void> {
    if (this.isUnderWay) await this.#race.during(this.#pause.wait(ms));
  }

  #targets(isFirstRound: boolean): string[] {
    const { pool } = this.#session;
    const { endpoint } = this.#reason;
    const others = pool.endpoints.filter((each) => each !== endpoint);
    // The pool's rotation would favour the endpoint that follows the session's own.
    const first = others[Math.floor(Math.random() * others.length)];
    const targets = pool.everyCandidate(performance.now(), first).filter((each) => each !== endpoint);
    return isFirstRound || targets.length === 0 ? [...targets, endpoint] : targets;
  }

  async #attempt(target: string): Promise<void> {
    const { pool, hello, handlers, current, adopt, expired } = this.#session;
    const dialled = await dialOne(target, hello(), handlers, pool);
    const isOver = this.#race.outcome !== undefined;
    if (dialled instanceof Error) {
      if (dialled.code === "NO_QUORUM") this.#withoutQuorum.add(target);
      if (dialled.code !== "SESSION_EXPIRED" || isOver) return;
      this.stop();
      expired(dialled);
      return;
    }
    // If the old stream has broken meanwhile, this one saves a reconnect.
    const isWanted = !isOver && (this.#reason.isNeeded() || current() === undefined);
    if (isWanted && !dialled.stream.isStopping) {
      this.stop();
      this.#reason.onMove?.();
      adopt(dialled);
    } else dialled.stream.destroy(new Unavailable("no longer needed"));
  }
}
