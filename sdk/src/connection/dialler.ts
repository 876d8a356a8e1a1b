import { bounds } from "../bounds.js";
import { silenceError } from "../endpoints/channel.js";
import type { QuorateError } from "../errors/quorate-error.js";
import { Deadline } from "../process/deadline.js";
import { after, type LongTimer } from "../process/long-timer.js";
import type { Connection } from "./connection.js";
import type { Connections } from "./connections.js";

/** What a search for a node tries, and how long it waits. Durations are in milliseconds. */
export interface DialPlan {
  /** Called before each step. The search goes no further if this returns false. */
  isWanted?(): boolean;
  /** Returns the endpoints of a round, best first. */
  targets(): readonly string[];
  /** How long a dial runs alone. */
  headStartMs(): number;
  /** Whether a slow TCP handshake ends the head start. A fleet that leaves a node must not dial that much. */
  seeksNearest(): boolean;
  /**
   * Sends the request, and stops the dialler if it succeeds. No other attempt starts until the promise has
   * resolved, `next` was called or `hedgeDelayMs` has passed. Must not reject.
   */
  send(connection: Connection, next: () => void): Promise<void>;
  /** Absent for a request that waits for its node without a time limit. */
  hedgeDelayMs?(connection: Connection): number;
  /** The delay after a round that has taken `spentMs`. */
  pauseMs(round: number, spentMs: number): number;
  /** Called when a dial has failed or, with `isPending`, when an attempt is slow. */
  onError(endpoint: string, error: QuorateError, isPending: boolean): void;
}

/**
 * Searches for a node that serves a session, a watch stream or a call. It tries the endpoints in rounds, and
 * leaves slow attempts running.
 *
 * Invariant: dials race, but requests take turns. While an attempt is pending, the next round waits for at
 * least a head start, so the clients of a slow cluster dial less often than those of a stopped one.
 */
export class Dialler {
  readonly #connections: Connections;
  readonly #plan: DialPlan;
  readonly #attempts = new Set<Connection>();
  /** The connections whose dials have succeeded while a request had the turn. */
  readonly #connected: Connection[] = [];
  /** The attempt that the next one waits for. */
  #turn: { readonly isRequest: boolean } | undefined;
  /** The rest of the current round; undefined between rounds. */
  #targets: string[] | undefined;
  #round = 0;
  /** When the current round started, or the next one starts. */
  #roundAtMs = 0;
  #timer: LongTimer | undefined;
  #deferralMs: ((lateMs: number) => number) | undefined;

  constructor(connections: Connections, plan: DialPlan) {
    this.#connections = connections;
    this.#plan = plan;
  }

  get hasAttempts(): boolean {
    return this.#attempts.size > 0;
  }

  /**
   * Starts with the first round after `delayMs`, and then after `deferralMs`, which is told how late that
   * timer was. Pending attempts continue, and keep their turn.
   */
  start(delayMs = 0, deferralMs?: (lateMs: number) => number): void {
    // Waiting for another attempt does not make the timer late.
    this.#deferralMs = this.hasAttempts ? undefined : deferralMs;
    this.#targets = undefined;
    this.#round = 0;
    this.#roundAtMs = performance.now() + delayMs;
    if (this.#turn === undefined) this.#advance();
  }

  /** Gives the attempt that has the turn a new head start, after the plan has changed its length. */
  restartTurn(): void {
    if (this.#turn !== undefined) this.#wait(this.#plan.headStartMs());
  }

  stop(): void {
    this.#timer?.cancel();
    this.#turn = undefined;
    this.#connected.length = 0;
    for (const connection of this.#attempts) this.#end(connection);
  }

  /** Reports the attempts that have been pending for `minMs`, as having no response within `limitMs`. */
  reportSlow(minMs: number, limitMs = minMs): void {
    for (const { endpoint, channel, pendingSinceMs } of this.#attempts) {
      if (pendingSinceMs !== undefined && performance.now() - pendingSinceMs >= minMs)
        this.#plan.onError(endpoint, silenceError(channel, endpoint, limitMs), true);
    }
  }

  #advance(): void {
    this.#timer?.cancel();
    this.#turn = undefined;
    if (this.#plan.isWanted?.() === false) return;
    const connected = this.#connected.shift();
    const waitMs = this.#roundAtMs - performance.now();
    if (connected !== undefined) this.#send(connected);
    else if (waitMs >= 1) this.#timer = after(waitMs, () => this.#advance());
    else if (this.#deferralMs !== undefined) this.start(this.#deferralMs(-waitMs));
    else this.#tryNext();
  }

  #tryNext(): void {
    this.#targets ??= [...this.#plan.targets()];
    for (let endpoint = this.#targets.shift(); endpoint !== undefined; endpoint = this.#targets.shift()) {
      const connection = this.#connections.get(endpoint);
      if (this.#attempts.has(connection)) continue;
      this.#attempts.add(connection);
      connection.hold();
      if (connection.respondedAtMs === undefined) void this.#awaitDial(connection);
      else this.#send(connection);
      return;
    }
    const spentMs = performance.now() - this.#roundAtMs;
    const minMs = this.hasAttempts ? this.#plan.headStartMs() - spentMs : 0;
    const pauseMs = Math.max(1, minMs, this.#plan.pauseMs(this.#round++, spentMs));
    this.#targets = undefined;
    this.#roundAtMs = performance.now() + pauseMs;
    this.#wait(pauseMs);
    this.reportSlow(bounds.redialMs);
  }

  async #awaitDial(connection: Connection): Promise<void> {
    const next = this.#giveTurn(false, this.#plan.headStartMs());
    if (this.#targets?.length && this.#plan.seeksNearest()) connection.onDistant = next;
    const error = await connection.dialled;
    if (!this.#attempts.has(connection)) return;
    if (error !== undefined) {
      this.#end(connection);
      this.#plan.onError(connection.endpoint, error, false);
      next();
      return;
    }
    this.#connected.push(connection);
    if (!this.#turn?.isRequest) this.#advance();
  }

  #send(connection: Connection): void {
    const hedgeDelayMs = this.#plan.hedgeDelayMs?.(connection);
    const next = this.#giveTurn(true, hedgeDelayMs);
    if (hedgeDelayMs !== undefined) connection.pendingSinceMs = performance.now();
    void (connection.isReady ? this.#plan.send(connection, next) : Promise.resolve()).then(() => {
      this.#end(connection);
      next();
    });
  }

  /** Returns a function that ends the turn early. */
  #giveTurn(isRequest: boolean, ms: number | undefined): () => void {
    const turn = { isRequest };
    this.#turn = turn;
    if (ms !== undefined) this.#wait(ms);
    return () => {
      if (this.#turn === turn) this.#advance();
    };
  }

  #wait(ms: number): void {
    this.#timer?.cancel();
    this.#timer = new Deadline(ms, () => this.#advance());
  }

  #end(connection: Connection): void {
    if (this.#attempts.delete(connection)) connection.release();
  }
}
