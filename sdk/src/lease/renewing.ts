import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { InterruptiblePause } from "../endpoints/interruptible-pause.js";
import { mayBeForeign, Rejections } from "../endpoints/rejections.js";
import { duration } from "../errors/duration.js";
import { gaveUp } from "../errors/give-up.js";
import { mostInformativeError } from "../errors/most-informative-error.js";
import { Cancelled, HistoryChanged, type QuorateError } from "../errors/quorate-error.js";
import { onceAborted } from "../process/abort-listeners.js";
import { type BackoffOptions, backoffMs } from "../process/backoff.js";
import { Deadline } from "../process/deadline.js";
import type { Renewal, RenewOptions } from "./renewer.js";

/** Errors that every node of the lease's cluster would return. */
const final: ReadonlySet<string> = new Set(["INVALID_ARGUMENT", "TOO_LARGE", "PERMISSION_DENIED"]);

/** The inputs of one renewal. */
interface RenewingOptions {
  readonly pool: EndpointPool;
  readonly backoff: BackoffOptions;
  /** Returns the endpoint of the session, if it is connected. Undefined for a client without a session. */
  readonly home: (() => string | undefined) | undefined;
  /** The first endpoint of the search. */
  readonly preferred: string | undefined;
  readonly tryEndpoint: (endpoint: string, timeoutMs: number) => Promise<Renewal | QuorateError>;
  /** Called once, when the renewal succeeds or fails. */
  readonly settled: (result: Renewal | QuorateError) => void;
}

/**
 * One renewal, from its first attempt to the first successful response.
 *
 * The session's node has the first hedge delay to itself, through an election or a reconnect. Otherwise each
 * of those would make every client dial twice.
 */
export class Renewing {
  readonly #options: RenewingOptions;
  readonly #limits: RenewOptions;
  readonly #deadline: Deadline;
  readonly #rejections: Rejections;
  /** The wait before one more node is tried. */
  readonly #hedge = new InterruptiblePause();
  /** The next attempt at the session's node. */
  #retry: NodeJS.Timeout | undefined;
  #retries = 0;
  #homeAttempts = 0;
  /** The endpoint of the latest attempt, until it responds. */
  #awaited: string | undefined;
  #lastError: QuorateError | undefined;
  /** Stops listening to the caller's signal. */
  #forget: (() => void) | undefined;
  #over = false;

  constructor(limits: RenewOptions, options: RenewingOptions) {
    this.#options = options;
    this.#limits = limits;
    this.#rejections = new Rejections(options.pool, () => limits.isLasting === true);
    this.#deadline = new Deadline(limits.timeoutMs, () => {
      this.settle(gaveUp(`keepLeaseAlive: gave up after ${duration(limits.timeoutMs)}`, this.#lastError));
    });
  }

  begin(): void {
    const { signal } = this.#limits;
    this.#forget =
      signal &&
      onceAborted(signal, () =>
        this.settle(new Cancelled("keepLeaseAlive: aborted", { cause: signal.reason })),
      );
    if (!this.#over) void this.#run();
  }

  /** Sends the keepalive to the session's node, if the session is connected. */
  resume(): void {
    clearTimeout(this.#retry);
    const endpoint = this.#options.home?.();
    if (endpoint !== undefined) void this.#tryHome(endpoint);
  }

  async #run(): Promise<void> {
    const { pool, home, preferred, backoff } = this.#options;
    const { hedgeDelayMs, timeoutMs, ownNodeOnly } = this.#limits;
    if (home !== undefined) {
      this.resume();
      await this.#hedge.wait(hedgeDelayMs + Math.min(pool.pacing.reconnectWindowMs, timeoutMs / 4));
    }
    for (let round = 0; !this.#over; round++) {
      const startedAtMs = performance.now();
      const endpoints = pool.candidates(startedAtMs, preferred, (endpoint) => endpoint === home?.());
      for (const endpoint of this.#rejections.sorted(endpoints))
        if (!this.#over && !ownNodeOnly?.()) await this.#tryOther(endpoint);
      const pauseMs = startedAtMs + backoffMs(round, backoff, Math.random) - performance.now();
      if (!this.#over) await this.#hedge.wait(Math.min(hedgeDelayMs, Math.max(0, pauseMs)));
    }
  }

  async #tryHome(endpoint: string): Promise<void> {
    const attempt = ++this.#homeAttempts;
    const error = await this.#send(endpoint);
    // If the session has moved, the keepalive is already on its new stream.
    if (error === undefined || attempt !== this.#homeAttempts) return;
    if (mayBeForeign(error)) {
      // During the search, the other nodes already have their turns.
      if (this.#awaited === undefined) this.#hedge.wake();
      return;
    }
    const delayMs = backoffMs(++this.#retries, this.#options.backoff, Math.random);
    clearTimeout(this.#retry);
    this.#retry = setTimeout(() => this.resume(), Math.min(delayMs, this.#limits.hedgeDelayMs / 2));
  }

  /** Resolves when the next endpoint should be tried. The attempt may still succeed afterwards. */
  async #tryOther(endpoint: string): Promise<void> {
    this.#awaited = endpoint;
    void this.#send(endpoint).then(() => {
      if (this.#awaited !== endpoint) return;
      this.#awaited = undefined;
      this.#hedge.wake();
    });
    await this.#hedge.wait(this.#limits.hedgeDelayMs);
    if (!this.#over && this.#awaited !== undefined) this.#options.pool.suspect(endpoint, performance.now());
    this.#awaited = undefined;
  }

  /** Makes one attempt. Resolves with its error if the renewal continues. */
  async #send(endpoint: string): Promise<QuorateError | undefined> {
    const sentAtMs = performance.now();
    const response = await this.#options.tryEndpoint(endpoint, this.#deadline.leftMs);
    if (this.#over) return undefined;
    if (!(response instanceof Error) || final.has(response.code)) return this.settle(response);
    this.#lastError = mostInformativeError(this.#lastError, response);
    this.#limits.onAttemptError?.(response);
    if (!mayBeForeign(response)) return response;
    this.#rejections.add(endpoint, response);
    if (!this.#rejections.isFinal(response)) return response;
    return this.settle(
      response instanceof HistoryChanged ? { ttlMs: 0, sentAtMs, changed: response } : response,
    );
  }

  /** Ends the renewal, unless it has ended. */
  settle(result: Renewal | QuorateError): undefined {
    if (this.#over) return;
    this.#over = true;
    this.#hedge.wake();
    clearTimeout(this.#retry);
    this.#deadline.cancel();
    this.#forget?.();
    this.#options.settled(result);
  }
}
