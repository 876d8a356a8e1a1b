import { bounds } from "../bounds.js";
import { downloadProgress } from "../endpoints/transfer-progress.js";
import type { QuorateError } from "../errors/quorate-error.js";
import { Deadline } from "../process/deadline.js";
import { after, type LongTimer } from "../process/long-timer.js";
import { Connection } from "./connection.js";
import type { Connections } from "./connections.js";
import { isOnlyRenewal, type Traffic } from "./traffic.js";

/**
 * A node shows a `response` or a `quorum` by a ping. Pings race, so a search skips each further failed node
 * after a head start, and the request is not sent to all of them.
 *
 * With `none`, a suspect connection is still checked. With `unchecked` it is not, so the request must be safe
 * to repeat, and have a hedge delay no longer than a head start.
 */
export type Evidence = "unchecked" | "none" | "response" | "quorum";

/** What a search for a node tries, and how long it waits. Durations are in milliseconds. */
export interface DialPlan {
  readonly traffic: Traffic;
  /** How long a check may take before its node is dialled again, if that is less than usual. */
  readonly waitMaxMs?: number;
  /** Returns what a node must show before it gets the request. */
  evidence(connection: Connection): Evidence;
  /** Returns the connection of the stream that the search replaces, if that is still open. */
  leaving?(): Connection | undefined;
  /** Called before each step. The search goes no further if this returns false. */
  isWanted?(): boolean;
  /** Returns the endpoints of a round, best first. */
  targets(): readonly string[];
  /** How long a dial or a check runs alone. */
  headStartMs(): number;
  /** Whether a slow TCP handshake ends the head start. A fleet that leaves a node must not dial that much. */
  seeksNearest(): boolean;
  /**
   * Sends the request, and stops the dialler if it succeeds. No other attempt starts until the promise has
   * resolved, `next` was called or `hedgeDelayMs` has passed. Must not reject.
   */
  send(connection: Connection, next: () => void): Promise<void>;
  /** Undefined for a request that waits for its node without a time limit. */
  hedgeDelayMs(connection: Connection): number | undefined;
  /** The delay after a round that has taken `spentMs`. */
  pauseMs(round: number, spentMs: number): number;
  /** Called when a dial or a check has failed or, with `isPending`, when an attempt is slow. */
  onError(endpoint: string, error: QuorateError, isPending: boolean): void;
}

/** A search's use of one connection. */
interface Attempt {
  readonly connection: Connection;
  /** What it waits for. The connection's health check covers a request that has no hedge delay. */
  step: "connection" | "confirmation" | "hedgedRequest" | "request";
  sinceMs: number;
  checkedAtMs: number;
  /** When its renewal was last sent again. */
  resentAtMs?: number;
}

/** What the search waits for. A connection that becomes ready ends the turn of a dial, not of a request. */
interface Turn {
  readonly kind: "dial" | "request";
}

/**
 * Searches for a node that serves a session, a watch stream, a call or a renewal. It tries the endpoints in
 * rounds, and leaves slow attempts running. `Connections` decides whether an attempt needs a dial.
 *
 * Invariant: dials and checks race, but requests take turns. While an attempt is pending, the next round
 * waits for at least a head start.
 */
export class Dialler {
  readonly #connections: Connections;
  readonly #plan: DialPlan;
  readonly #attempts = new Map<Connection, Attempt>();
  /** The attempts whose connections became ready while a request had the turn. */
  readonly #connected: Attempt[] = [];
  /** The attempt that the next one waits for. */
  #turn: Turn | undefined;
  /** The rest of the current round; undefined between rounds. */
  #targets: string[] | undefined;
  #round = 0;
  /** When the current round started, or the next one starts. */
  #roundAtMs = 0;
  #timer: LongTimer | undefined;
  #hasCheckedAll = false;

  constructor(connections: Connections, plan: DialPlan) {
    this.#connections = connections;
    this.#plan = plan;
  }

  get hasAttempts(): boolean {
    return this.#attempts.size > 0;
  }

  /** Starts with the first round after `delayMs`. Pending attempts continue, and keep their turn. */
  start(delayMs = 0): void {
    this.#targets = undefined;
    this.#round = 0;
    this.#roundAtMs = performance.now() + delayMs;
    if (this.#turn === undefined) this.#advance();
  }

  /** `keepsDials`: whether even unaccepted dials continue, because they may help the user's next search. */
  stop(keepsDials = false): void {
    this.#timer?.cancel();
    this.#turn = undefined;
    this.#connected.length = 0;
    const pending = [...this.#attempts.keys()];
    for (const attempt of this.#attempts.values()) this.#end(attempt);
    if (!keepsDials) this.#connections.dropUnaccepted(pending);
  }

  /** Reports the attempts that have been pending for `minMs`, as having no response within `limitMs`. */
  reportSlow(minMs: number, limitMs = minMs): void {
    for (const { connection, step, sinceMs } of this.#attempts.values()) {
      if (step !== "request" && performance.now() - sinceMs >= minMs)
        this.#plan.onError(connection.endpoint, connection.dial.silenceError(limitMs), true);
    }
  }

  #advance(): void {
    this.#timer?.cancel();
    this.#turn = undefined;
    if (this.#plan.isWanted?.() === false) return;
    const connected = this.#connected.shift();
    const waitMs = this.#roundAtMs - performance.now();
    if (connected !== undefined) this.#sendOrConfirm(connected);
    else if (waitMs >= 1) this.#timer = after(waitMs, () => this.#advance());
    else this.#tryNext();
  }

  #tryNext(): void {
    this.#checkAllIfOverdue();
    this.#targets ??= [...this.#plan.targets()];
    const { traffic, waitMaxMs } = this.#plan;
    const tried = { attempts: this.#attempts, leaving: this.#plan.leaving?.(), waitMaxMs };
    for (let endpoint = this.#targets.shift(); endpoint !== undefined; endpoint = this.#targets.shift()) {
      const found = this.#connections.get(endpoint, traffic, tried);
      if (found === undefined) continue;
      if (found instanceof Connection) this.#begin(found);
      else void this.#report(endpoint, found);
      return;
    }
    this.#endRound();
  }

  /**
   * A short lease's renewal is overdue before any health check has failed, so the client is still quiet. If a
   * NAT has forgotten all connections, the lease would expire while the renewal tried them in turn.
   */
  #checkAllIfOverdue(): void {
    const { traffic, waitMaxMs = Number.POSITIVE_INFINITY } = this.#plan;
    const { kind, isHedge } = traffic;
    if (kind !== "renewals" || this.#hasCheckedAll || !this.#connections.isQuiet) return;
    const isOverdue = isHedge || [...this.#attempts.values()].some(({ step }) => step === "hedgedRequest");
    if (!isOverdue) return;
    this.#hasCheckedAll = true;
    this.#connections.checkAll(traffic, waitMaxMs);
  }

  /** Checks and reports the attempts that are still pending, and schedules the next round. */
  #endRound(): void {
    for (const attempt of this.#attempts.values()) this.#checkSlow(attempt);
    const spentMs = performance.now() - this.#roundAtMs;
    const minMs = this.hasAttempts ? this.#plan.headStartMs() - spentMs : 0;
    const pauseMs = Math.max(1, minMs, this.#plan.pauseMs(this.#round, spentMs));
    this.#round += 1;
    this.#targets = undefined;
    this.#roundAtMs = performance.now() + pauseMs;
    this.#wait(pauseMs);
    this.reportSlow(bounds.redialMs);
  }

  /** Reports an earlier dial's error like a new one's, so that the plan is never re-entered. */
  async #report(endpoint: string, error: QuorateError): Promise<void> {
    const next = this.#giveTurn("dial", undefined);
    const turn = this.#turn;
    await Promise.resolve();
    if (this.#turn === turn) this.#plan.onError(endpoint, error, false);
    next();
  }

  /** A check tells a slow node from a lost connection. Only the latter is dialled again. */
  #checkSlow(attempt: Attempt): void {
    const { connection, step } = attempt;
    if (!connection.isEstablished || this.#connected.includes(attempt)) return;
    if (this.#connections.nginx.skipsChecksOf(connection, this.#plan.traffic)) return;
    if (step === "connection") {
      void connection.check();
      return;
    }
    if (step === "confirmation") void connection.confirmQuorum();
    if (step === "hedgedRequest") this.#resendRenewal(attempt);
    if (performance.now() - attempt.checkedAtMs < this.#connections.pool.pacing.redialMs) return;
    attempt.checkedAtMs = performance.now();
    const hasProgressed = downloadProgress(connection.channel);
    void connection.check().then((error) => {
      // A second copy of a large read would only slow the first.
      const isDownloading = step === "request" && hasProgressed();
      if (error === undefined && step !== "confirmation" && !isDownloading) this.#repeatIfLost(attempt);
    });
  }

  /**
   * Behind a proxy that chooses a node for each stream, a check succeeds while the renewal waits at a hung
   * node. A lease that only calls renew cannot wait for `#repeatIfLost`. The copy takes no turn, so it does
   * not delay the dial that a lost connection needs.
   */
  #resendRenewal(attempt: Attempt): void {
    const { connection, sinceMs, resentAtMs = sinceMs } = attempt;
    const { traffic, waitMaxMs = Number.POSITIVE_INFINITY } = this.#plan;
    if (!isOnlyRenewal(traffic) || this.#connections.pool.isOneNode(connection.endpoint)) return;
    // Rounds end at uneven intervals, so a longer wait would often skip a hedge delay.
    const isDue = performance.now() - resentAtMs >= waitMaxMs / 2 + 2 * connection.roundTripMs;
    if (!isDue || connection.isDoubted || !connection.isReady) return;
    attempt.resentAtMs = performance.now();
    void this.#plan.send(connection, () => undefined);
  }

  /** A proxy may hold a request at a hung node while the connection works. Another stream needs no dial. */
  #repeatIfLost(attempt: Attempt): void {
    const { connection, sinceMs, checkedAtMs } = attempt;
    const { pool } = this.#connections;
    const mayReachOtherNode =
      pool.mayBeBalancer(connection.endpoint) && checkedAtMs - sinceMs >= pool.pacing.redialMs;
    const hasHungStream = connection.overtakenAtMs > sinceMs;
    const isWorthRepeating = mayReachOtherNode || hasHungStream;
    if (!this.#isCurrent(attempt) || !isWorthRepeating) return;
    const repeated: Attempt = { ...attempt, step: "connection" };
    this.#attempts.set(connection, repeated);
    this.#queue(repeated);
  }

  #queue(attempt: Attempt): void {
    this.#connected.push(attempt);
    if (this.#turn?.kind !== "request") this.#advance();
  }

  #begin(connection: Connection): void {
    const sinceMs = connection.isEstablished ? performance.now() : connection.dial.startedAtMs;
    const attempt: Attempt = {
      connection,
      step: "connection",
      sinceMs,
      checkedAtMs: Number.NEGATIVE_INFINITY,
    };
    this.#attempts.set(connection, attempt);
    connection.hold(this.#plan.traffic);
    if (connection.isEstablished && !this.#needsCheck(connection)) this.#sendOrConfirm(attempt);
    else void this.#awaitConnection(attempt);
  }

  #needsCheck(connection: Connection): boolean {
    const evidence = this.#plan.evidence(connection);
    if (evidence === "unchecked") return false;
    // A confirmation, a hello and a hedge each have a short turn, so a lost connection delays them little.
    const { traffic } = this.#plan;
    const hasShortTurn = evidence === "quorum" || traffic.kind === "session" || traffic.isHedge;
    if (hasShortTurn && this.#connections.nginx.replacesChecksOf(connection, traffic)) return false;
    const { hasResponded, respondedAtMs = 0 } = connection;
    // Without the margin, a check would use up a short timeout, and that failure would cause the next check.
    const isProven = hasResponded && respondedAtMs >= this.#connections.pool.failedAtMs - bounds.redialMs;
    return connection.needsCheck || (evidence === "response" && !isProven);
  }

  /** Waits for the dial and for the pings that the connection needs, and then queues the request. */
  async #awaitConnection(attempt: Attempt): Promise<void> {
    const { connection } = attempt;
    const next = this.#giveHeadStart(connection);
    let error = await connection.dialled;
    if (error === undefined && this.#isCurrent(attempt) && this.#needsCheck(connection))
      error = await this.#check(attempt);
    if (error === undefined && this.#isCurrent(attempt) && this.#needsConfirmation(connection))
      error = await this.#confirmQuorum(attempt);

    if (!this.#isCurrent(attempt)) return;
    if (error === undefined) {
      this.#queue(attempt);
    } else {
      this.#connectionFailed(attempt, error);
      next();
    }
  }

  /** Lets a dial or a ping run alone for a while. Returns a function that ends this early. */
  #giveHeadStart(connection: Connection): () => void {
    // Checks that have started together share one head start.
    const headStartMs = Math.max(1, this.#plan.headStartMs() - connection.checkedForMs);
    const next = this.#giveTurn("dial", headStartMs);
    const hasMoreTargets = this.#targets !== undefined && this.#targets.length > 0;
    if (hasMoreTargets && this.#plan.seeksNearest()) connection.dial.onDistant = next;
    return next;
  }

  #check(attempt: Attempt): Promise<QuorateError | undefined> {
    attempt.sinceMs = performance.now();
    this.#connections.checkSuspects(this.#plan.traffic);
    return attempt.connection.check();
  }

  #needsConfirmation(connection: Connection): boolean {
    return this.#plan.evidence(connection) === "quorum";
  }

  #confirmQuorum(attempt: Attempt): Promise<QuorateError | undefined> {
    attempt.step = "confirmation";
    attempt.sinceMs = performance.now();
    return attempt.connection.confirmQuorum();
  }

  #connectionFailed(attempt: Attempt, error: QuorateError): void {
    // A dial that has timed out has waited long enough, so it ends the pause between two rounds.
    const isBetweenRounds = this.#round > 0 && this.#targets === undefined && this.#turn === undefined;
    const hasWaitedLong = performance.now() - attempt.sinceMs >= this.#connections.pool.pacing.redialMs;
    if (isBetweenRounds && hasWaitedLong) {
      this.#roundAtMs = performance.now();
      this.#wait(1);
    }
    this.#end(attempt);
    this.#plan.onError(attempt.connection.endpoint, error, false);
  }

  /** The search may have met a failed node while this attempt waited for its turn. */
  #sendOrConfirm(attempt: Attempt): void {
    const isConfirmed = attempt.step === "confirmation";
    if (isConfirmed || !this.#needsConfirmation(attempt.connection)) this.#send(attempt);
    else void this.#awaitConnection(attempt);
  }

  #send(attempt: Attempt): void {
    const { connection } = attempt;
    const hedgeDelayMs = this.#plan.hedgeDelayMs(connection);
    const next = this.#giveTurn("request", hedgeDelayMs);
    attempt.step = hedgeDelayMs === undefined ? "request" : "hedgedRequest";
    attempt.sinceMs = performance.now();
    // The connection may have broken while the attempt waited for its turn.
    const sent = connection.isReady ? this.#plan.send(connection, next) : Promise.resolve();
    void sent.then(() => {
      this.#end(attempt);
      next();
    });
  }

  /** Holds the search up for `ms`, or without a limit. Returns a function that ends the turn early. */
  #giveTurn(kind: Turn["kind"], ms: number | undefined): () => void {
    const turn = { kind };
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

  #isCurrent(attempt: Attempt): boolean {
    return this.#attempts.get(attempt.connection) === attempt;
  }

  #end(attempt: Attempt): void {
    if (!this.#isCurrent(attempt)) return;
    this.#attempts.delete(attempt.connection);
    attempt.connection.release(this.#plan.traffic);
  }
}
