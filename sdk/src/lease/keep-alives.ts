import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { InterruptiblePause } from "../endpoints/interruptible-pause.js";
import { prefetchNames } from "../endpoints/name-resolver.js";
import { NodeSearch, type Order } from "../endpoints/node-search.js";
import { duration } from "../errors/duration.js";
import { gaveUp } from "../errors/give-up.js";
import { mostInformativeError } from "../errors/most-informative-error.js";
import { Cancelled, Closed, HistoryChanged, type QuorateError } from "../errors/quorate-error.js";
import type { LeaseId } from "../kv/lease-id.js";
import { onAbort } from "../process/abort-listeners.js";
import type { BackoffOptions } from "../process/backoff.js";
import { Deadline } from "../process/deadline.js";
import { type BatchLimits, KeepAliveBatches, type RenewedLeases } from "./keep-alive-batches.js";
import { KeepAliveConnections, type RenewedSession } from "./keep-alive-connections.js";
import { leaseId } from "./lease-calls.js";
import type { Renewal, Renewer, RenewOptions } from "./renewer.js";

/**
 * Keepalives switch to a new connection once the current one has not responded for this multiple of
 * `hedgeDelayMs`, the wait before also trying another node.
 */
const REDIAL_AFTER_HEDGE_DELAYS = 2;
/** Maximum attempts of one keepalive at a preferred node that keeps rejecting it. */
const PREFERRED_ATTEMPTS_MAX = 20;

/**
 * Sends keepalives ahead of all other client traffic: first to the preferred node and, while there is no
 * response, to additional nodes one at a time. Any node can forward them to the leader.
 *
 * Invariant: a keepalive never queues behind the client's operations, and is sent to the n-th best endpoint
 * within n - 1 hedge delays plus its `preferredOnlyMs`. A node that failed to respond is tried last until it
 * responds again, so a hung node delays only one keepalive.
 *
 * A keepalive carries the client's history ID. Nodes with another ID are skipped, since the lease ID means
 * nothing there. If all nodes have another ID, the lease is gone.
 *
 * While no node responds, the cost is at most one call per hedge delay, and one connection per endpoint
 * in twice that time. After all nodes have rejected it, a keepalive backs off.
 */
export class KeepAlives implements Renewer {
  readonly #pool: EndpointPool;
  readonly #backoff: BackoffOptions;
  readonly #preferred: () => string | undefined;
  readonly #connections: KeepAliveConnections;
  readonly #batches = new KeepAliveBatches((endpoint, ids, limits) =>
    this.#tryEndpoint(endpoint, ids, limits),
  );
  readonly #underWay = new Set<Renewing>();
  /** The endpoint that responded last. */
  #answered: string | undefined;
  #closed = false;

  /**
   * `preferred` returns the endpoint to try first, or undefined for the one that responded last. `session` is
   * the client's, if any.
   */
  constructor(
    pool: EndpointPool,
    backoff: BackoffOptions,
    preferred: () => string | undefined,
    session: Partial<RenewedSession> = {},
  ) {
    this.#pool = pool;
    this.#connections = new KeepAliveConnections(pool.security, session);
    this.#backoff = backoff;
    this.#preferred = preferred;
  }

  renew(id: LeaseId, options: RenewOptions): Promise<Renewal> {
    return new Promise((resolve, reject) => {
      if (this.#closed) {
        reject(new Closed("the client is closed"));
        return;
      }
      const renewing = new Renewing(
        {
          search: new NodeSearch(this.#pool, this.#backoff),
          order: (avoided) => this.#order(options.hedgeDelayMs, avoided),
          preferred: this.#preferred,
          tryEndpoint: (endpoint, timeoutMs) =>
            this.#batches.tryEndpoint(endpoint, leaseId(id), { ...options, timeoutMs }),
          settled: (settle) => {
            this.#underWay.delete(renewing);
            settle();
          },
        },
        options,
        resolve,
        reject,
      );
      this.#underWay.add(renewing);
      renewing.begin();
    });
  }

  /** Resumes the keepalives that were waiting for the session to connect to a node. */
  resume(): void {
    for (const renewing of this.#underWay) renewing.resume();
  }

  /** How long the endpoint has been silent with a keepalive pending, in milliseconds. */
  silentMs(endpoint: string): number {
    return this.#connections.silentMs(endpoint, performance.now());
  }

  close(): void {
    this.#closed = true;
    for (const renewing of [...this.#underWay]) renewing.fail(new Closed("the client is closed"));
    this.#connections.close();
  }

  #order(hedgeDelayMs: number, avoided: string | undefined): Order {
    const nowMs = performance.now();
    const isAvoided = (endpoint: string): boolean =>
      endpoint === avoided || this.#connections.silentMs(endpoint, nowMs) >= hedgeDelayMs / 2;
    const preferred = this.#preferred() ?? this.#answered;
    const usable = preferred === undefined || isAvoided(preferred) ? undefined : preferred;
    return { preferred: usable, isAvoided, every: true };
  }

  async #tryEndpoint(
    endpoint: string,
    ids: readonly bigint[],
    { timeoutMs, hedgeDelayMs }: BatchLimits,
  ): Promise<RenewedLeases | QuorateError> {
    const sentAtMs = performance.now();
    const freshAfterMs = REDIAL_AFTER_HEDGE_DELAYS * hedgeDelayMs;
    const { history } = this.#pool;
    const named = history.named(undefined);
    const answer = await this.#connections.send(endpoint, ids, named, timeoutMs, freshAfterMs);
    if (answer.kind === "answered") {
      this.#pool.succeeded(endpoint);
      const mismatch = history.mismatch(answer.history, named, endpoint);
      if (mismatch !== undefined) return mismatch;
      prefetchNames(this.#pool.endpoints);
      this.#answered = endpoint;
      this.#connections.keepOnly([endpoint, this.#preferred()]);
      return { ttlsMs: answer.ttlsMs, sentAtMs };
    }
    const { error, fromServer } = answer.failure;
    if (this.#pool.needsRedial(endpoint, error)) this.#connections.retire(endpoint);
    if (fromServer) this.#pool.succeeded(endpoint);
    else if (error.code === "UNAVAILABLE" && !this.#closed) this.#pool.failed(endpoint, performance.now());
    return error;
  }
}

/** Errors that every node of the lease's cluster would return. */
const final: ReadonlySet<string> = new Set(["INVALID_ARGUMENT", "TOO_LARGE", "PERMISSION_DENIED"]);
/**
 * Errors that are permanent for one node but not necessarily for the others, since that node may belong to a
 * different cluster.
 */
const lasting: ReadonlySet<string> = new Set(["HISTORY_CHANGED", "UNAUTHENTICATED"]);

/** The inputs of one renewal. */
interface RenewingOptions {
  readonly search: NodeSearch;
  readonly order: (avoided: string | undefined) => Order;
  readonly preferred: () => string | undefined;
  readonly tryEndpoint: (endpoint: string, timeoutMs: number) => Promise<Renewal | QuorateError>;
  /** Called once, when the renewal succeeds or fails. */
  readonly settled: (settle: () => void) => void;
}

const nothing = Promise.resolve();

/** One renewal, from its first attempt to the first successful response. */
class Renewing {
  readonly #options: RenewingOptions;
  readonly #limits: RenewOptions;
  readonly #resolve: (renewal: Renewal) => void;
  readonly #reject: (error: QuorateError) => void;
  readonly #deadline: Deadline;
  readonly #abort = (): void =>
    this.fail(new Cancelled("keepLeaseAlive: aborted", { cause: this.#limits.signal?.reason }));
  readonly #turn = new InterruptiblePause();
  #isPreferredOnly = false;
  /**
   * Whether the session connected to a node during the current attempt. If so, that node is tried
   * immediately.
   */
  #isResumed = false;
  /** Whether any endpoint has rejected the keepalive since the last attempt started. */
  #isRefused = false;
  #lastError: QuorateError | undefined;
  /** Stops listening to the caller's signal. */
  #forget: (() => void) | undefined;
  #over = false;

  constructor(
    options: RenewingOptions,
    limits: RenewOptions,
    resolve: (renewal: Renewal) => void,
    reject: (error: QuorateError) => void,
  ) {
    this.#options = options;
    this.#limits = limits;
    this.#resolve = resolve;
    this.#reject = reject;
    this.#deadline = new Deadline(limits.timeoutMs, () => {
      this.fail(gaveUp(`keepLeaseAlive: gave up after ${duration(limits.timeoutMs)}`, this.#lastError));
    });
  }

  begin(): void {
    const { signal } = this.#limits;
    if (signal?.aborted) {
      this.#abort();
      return;
    }
    if (signal !== undefined) this.#forget = onAbort(signal, this.#abort);
    const { preferredOnlyMs = 0, timeoutMs } = this.#limits;
    if (preferredOnlyMs === 0) this.#search();
    else if (preferredOnlyMs >= timeoutMs) void this.#tryPreferred(preferredOnlyMs);
    else void this.#tryPreferred(preferredOnlyMs).then((tried) => this.#search(tried));
  }

  resume(): void {
    if (!this.#isPreferredOnly) return;
    this.#isResumed = true;
    this.#turn.wake();
  }

  /**
   * For a limited time, tries only the preferred node, or waits until there is one. With many sessions,
   * trying other nodes during every election or reconnect would multiply the connections. Returns the last
   * endpoint tried.
   */
  async #tryPreferred(preferredOnlyMs: number): Promise<string | undefined> {
    let tried: string | undefined;
    const untilMs = performance.now() + preferredOnlyMs;
    this.#isPreferredOnly = true;
    while (!this.#over && performance.now() < untilMs) {
      const endpoint = this.#options.preferred();
      this.#isResumed = false;
      if (endpoint !== undefined) {
        tried = endpoint;
        await this.#tryEndpoint(
          endpoint,
          Math.min(this.#limits.hedgeDelayMs, Math.max(1, untilMs - performance.now())),
        );
        if (this.#isResumed) continue;
        if (this.#over || !this.#isRefused) break;
      }
      const leftMs = Math.max(1, untilMs - performance.now());
      const retryMs = this.#limits.timeoutMs / PREFERRED_ATTEMPTS_MAX;
      await this.#turn.wait(endpoint === undefined ? leftMs : Math.min(leftMs, retryMs));
    }
    this.#isPreferredOnly = false;
    return tried;
  }

  /**
   * Looks for a node to renew the lease. The endpoint `tried` has just failed, so it is tried last in the
   * first round.
   */
  #search(tried?: string): void {
    const { search, order } = this.#options;
    void search.find({
      ended: () => (this.#over ? "over" : undefined),
      order: (round) => order(round === 0 ? tried : undefined),
      tryEndpoint: (endpoint) => this.#tryEndpoint(endpoint),
      // Waiting for a silent node already counts as the backoff.
      pause: (ms) => (this.#isRefused ? this.#turn.wait(Math.min(this.#limits.hedgeDelayMs, ms)) : nothing),
    });
  }

  fail(error: QuorateError): void {
    this.#settle(() => this.#reject(error));
  }

  #settle(settle: () => void): void {
    if (this.#over) return;
    this.#over = true;
    this.#turn.wake();
    this.#deadline.cancel();
    this.#forget?.();
    this.#options.settled(settle);
  }

  /**
   * Sends to one endpoint, and resolves when the next one should be tried. Earlier attempts may still
   * succeed.
   */
  async #tryEndpoint(endpoint: string, hedgeDelayMs = this.#limits.hedgeDelayMs): Promise<undefined> {
    this.#isRefused = false;
    void this.#answerOf(endpoint, this.#deadline.leftMs);
    await this.#turn.wait(hedgeDelayMs);
  }

  async #answerOf(endpoint: string, timeoutMs: number): Promise<void> {
    const sentAtMs = performance.now();
    const answer = await this.#options.tryEndpoint(endpoint, timeoutMs);
    if (this.#over) return;
    if (!(answer instanceof Error)) {
      this.#settle(() => this.#resolve(answer));
      return;
    }
    if (final.has(answer.code)) {
      this.fail(answer);
      return;
    }
    this.#lastError = mostInformativeError(this.#lastError, answer);
    this.#limits.onAttemptError?.(answer);
    if (lasting.has(answer.code) && this.#options.search.isRefusedEverywhere(endpoint, answer)) {
      if (answer instanceof HistoryChanged) {
        this.#settle(() => this.#resolve({ ttlMs: 0, sentAtMs, changed: answer }));
      } else this.fail(answer);
      return;
    }
    // After a rejection, move on without waiting for the hedge delay.
    if (this.#isRefused) return;
    this.#isRefused = true;
    this.#turn.wake();
  }
}
