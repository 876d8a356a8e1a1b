import { isFinal } from "../errors/classification.ts";
import { HistoryChanged, QuorateError, SessionExpired } from "../errors/quorate-error.ts";
import type { CallOptions } from "../process/call-options.ts";
import type { Departures } from "../process/departures.ts";
import { pauseUnlessAborted, RejectionBackoff } from "../process/retry.ts";
import { unlessAborted } from "../process/timeout.ts";
import type { CacheSource } from "../recipes/cache/subtree-feed.ts";
import { PersistentKey } from "../recipes/discovery/persistent-key.ts";
import type { SessionClient, SessionSource } from "../recipes/ownership/recipe-client.ts";
import type { RunningWork } from "../recipes/ownership/running-work.ts";
import type { Session } from "../session/session.ts";
import type { CallBoundary } from "./call-boundary.ts";

/** How often the error of a lapsed session is examined, in milliseconds. */
const LAPSED_POLL_MS = 500;

/** The sessions of one client, which belong to one history. */
export interface ClientSessions extends SessionSource {
  /** The most recent session; undefined for a client without one. */
  readonly session: Session | undefined;
  /** Like `onSession`, but its errors bypass the `CallBoundary`. */
  onSessionUnobserved(action: string, options: CallOptions): Promise<SessionClient>;
}

/** The dependencies of {@link RegistrationSessions}. */
interface RegistrationParts {
  readonly follower: CacheSource;
  readonly ownSessions: ClientSessions;
  /** Returns the sessions of `follower.latestSource`, and opens one if that client has none. */
  readonly latestSessions: () => Promise<ClientSessions>;
  readonly boundary: CallBoundary;
  /** Whether a registration that meets another history may start a move. */
  readonly mayMove: boolean;
}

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
  readonly work: RunningWork;
  readonly #parts: RegistrationParts;
  /** The sessions that registrations used last; undefined until one has been opened for them. */
  #sessions: ClientSessions | undefined;
  readonly #supervised = new WeakSet<Session>();
  #lastError: QuorateError | undefined;

  constructor(parts: RegistrationParts) {
    this.#parts = parts;
    this.closed = parts.ownSessions.closed;
    this.requestTimeoutMs = parts.ownSessions.requestTimeoutMs;
    this.departures = parts.ownSessions.departures;
    this.work = parts.ownSessions.work;
    parts.boundary.onFailure((error) => {
      if (this.#hasMoved) PersistentKey.releaseAll(this, error);
    });
  }

  get lastError(): QuorateError | undefined {
    const sessions = this.#sessions ?? this.#parts.ownSessions;
    return this.#lastError ?? sessions.lastError;
  }

  onSession(action: string, options: CallOptions): Promise<SessionClient> {
    return unlessAborted(this.#findSession(action, options), options.signal ?? this.closed);
  }

  get #hasMoved(): boolean {
    const { follower } = this.#parts;
    return follower.latestSource !== follower;
  }

  async #findSession(action: string, options: CallOptions): Promise<SessionClient> {
    const { follower, latestSessions, boundary, mayMove } = this.#parts;
    const backoff = new RejectionBackoff();
    for (;;) {
      options.signal?.throwIfAborted();
      if (this.#hasMoved && boundary.failure !== undefined) throw boundary.failure;
      const { latestSource } = follower;
      try {
        const sessions = await latestSessions();
        this.#sessions = sessions;
        this.#lastError = undefined;
        // The session may have lapsed already, or be replaced during the wait.
        this.#supervise(latestSource, sessions);
        return await sessions
          .onSessionUnobserved(action, options)
          .finally(() => this.#supervise(latestSource, sessions));
      } catch (error) {
        this.closed.throwIfAborted();
        const hasMovedMeanwhile = latestSource !== follower.latestSource;
        if (hasMovedMeanwhile) continue;
        if (error instanceof QuorateError) this.#lastError = error;
        const isFirstSession = this.#sessions === undefined;
        const isWanted = (): boolean => options.signal?.aborted !== true;
        if (error instanceof HistoryChanged && mayMove) await tryToMove(latestSource, error, isWanted);
        else if (isFinal(error, isFirstSession) || error instanceof SessionExpired) throw error;
        await backoff.wait(error);
      }
    }
  }

  /** Examines a session now, and whenever it lapses. */
  #supervise(follower: CacheSource, { session }: ClientSessions): void {
    if (!this.#parts.mayMove || session === undefined || this.#supervised.has(session)) return;
    this.#supervised.add(session);
    session.onLapse(() => void this.#abandonAfterMove(follower, session));
    void this.#abandonAfterMove(follower, session);
  }

  /**
   * Ends a lapsed session once its client follows a new history. By itself, a session waits for as long as
   * most of its endpoints are silent, which they remain after a recovery from one survivor.
   */
  async #abandonAfterMove(follower: CacheSource, session: Session): Promise<void> {
    while (session.isInDoubt && !this.closed.aborted) {
      const error = session.lastError;
      if (error instanceof HistoryChanged) {
        await tryToMove(follower, error, () => session.isInDoubt);
        if (follower.latestSource !== follower && session.isInDoubt) return session.abandon(error);
      }
      await pauseUnlessAborted(LAPSED_POLL_MS, this.closed);
    }
  }
}

/** Resolves once the follower has decided whether to move, and after a rejection once it may decide anew. */
async function tryToMove(
  follower: CacheSource,
  error: HistoryChanged,
  isWanted: () => boolean,
): Promise<void> {
  const { isRejected } = await follower.considerMove(error);
  if (isRejected) await follower.outwaitRejection(isWanted);
}
