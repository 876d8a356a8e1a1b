import { isFinal } from "../errors/classification.js";
import { HistoryChanged, QuorateError, SessionExpired } from "../errors/quorate-error.js";
import type { CallOptions } from "../process/call-options.js";
import type { Departures } from "../process/departures.js";
import { pauseUnlessAborted, RejectionBackoff } from "../process/retry.js";
import { unlessAborted } from "../process/timeout.js";
import type { CacheSource } from "../recipes/cache/subtree-feed.js";
import { PersistentKey } from "../recipes/discovery/persistent-key.js";
import type { SessionClient, SessionSource } from "../recipes/ownership/queue-client.js";
import type { Session } from "../session/session.js";
import type { CallRoutes } from "./call-routes.js";

/** How often the error of a lapsed session is examined, in milliseconds. */
const LAPSED_POLL_MS = 500;

/**
 * Provides registrations with a session in whichever history their client follows.
 *
 * Invariant: a client that has failed a call with HistoryChanged has no registration in another history. Its
 * application needs what does not move, so its instances cannot work there.
 */
export class RegistrationSessions implements SessionSource {
  readonly closed: AbortSignal;
  readonly requestTimeoutMs: number;
  readonly departures: Departures;
  readonly #client: CacheSource;
  readonly #routesOfLatest: () => Promise<CallRoutes>;
  readonly #followsHistory: boolean;
  #source: CallRoutes;
  readonly #supervised = new WeakSet<Session>();
  #isFirst = true;
  #lastError: QuorateError | undefined;
  /** The error of a call that could not follow another history. */
  #failure: HistoryChanged | undefined;

  /** `routesOfLatest` gives the sessions of `client.latest`, and opens one if that client has none. */
  constructor(
    client: CacheSource,
    routesOfLatest: () => Promise<CallRoutes>,
    own: CallRoutes,
    followsHistory: boolean,
  ) {
    this.closed = own.closed;
    this.requestTimeoutMs = own.requestTimeoutMs;
    this.departures = own.departures;
    this.#client = client;
    this.#routesOfLatest = routesOfLatest;
    this.#source = own;
    this.#followsHistory = followsHistory;
  }

  get lastError(): QuorateError | undefined {
    return this.#lastError ?? this.#source.lastError;
  }

  onSession(action: string, options: CallOptions): Promise<SessionClient> {
    return unlessAborted(this.#find(action, options), options.signal ?? this.closed);
  }

  /** Reports that one of the client's other calls has failed. */
  callFailed(error: unknown): void {
    if (!(error instanceof HistoryChanged)) return;
    this.#failure = error;
    if (this.#client.latest !== this.#client) PersistentKey.releaseAll(this, error);
  }

  /**
   * Ends a lapsed session once its client follows a new history. By itself, a session waits for as long as
   * most of its endpoints are silent, which they remain after a recovery from one survivor.
   */
  #supervise(client: CacheSource, { session }: CallRoutes): void {
    if (!this.#followsHistory || session === undefined || this.#supervised.has(session)) return;
    this.#supervised.add(session);
    const check = async (): Promise<void> => {
      while (session.isInDoubt && !this.closed.aborted) {
        const error = session.lastError;
        if (error instanceof HistoryChanged) {
          await client.histories.consider(error);
          if (client.latest !== client && session.isInDoubt) return session.abandon(error);
        }
        await pauseUnlessAborted(LAPSED_POLL_MS, this.closed);
      }
    };
    session.onLapse(() => void check());
    void check();
  }

  async #find(action: string, options: CallOptions): Promise<SessionClient> {
    const backoff = new RejectionBackoff();
    for (;;) {
      options.signal?.throwIfAborted();
      const { latest } = this.#client;
      if (latest !== this.#client && this.#failure !== undefined) throw this.#failure;
      try {
        const source = await this.#routesOfLatest();
        this.#source = source;
        this.#isFirst = false;
        this.#lastError = undefined;
        // The session may have lapsed already, or be replaced during the wait.
        this.#supervise(latest, source);
        return await source.onSession(action, options).finally(() => this.#supervise(latest, source));
      } catch (error) {
        this.closed.throwIfAborted();
        if (latest !== this.#client.latest) continue;
        if (error instanceof QuorateError) this.#lastError = error;
        if (error instanceof HistoryChanged && this.#followsHistory) await latest.histories.consider(error);
        else if (isFinal(error, this.#isFirst) || error instanceof SessionExpired) throw error;
        await backoff.wait(error);
      }
    }
  }
}
