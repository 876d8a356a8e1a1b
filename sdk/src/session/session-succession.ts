import { bounds } from "../bounds.ts";
import type { Connections } from "../connection/connections.ts";
import { isFinal } from "../errors/classification.ts";
import { Closed, HistoryChanged, QuorateError } from "../errors/quorate-error.ts";
import type { ClientOptions, StateChange } from "../options/options.ts";
import { jitteredMs } from "../process/backoff.ts";
import type { CallOptions } from "../process/call-options.ts";
import { RejectionBackoff } from "../process/retry.ts";
import { within } from "../process/timeout.ts";
import { Session } from "./session.ts";
import { WaitingCalls } from "./waiting-calls.ts";

/**
 * A new session, with its state changes buffered until the client has adopted it, because a listener may
 * access the session.
 */
interface Opened {
  readonly session: Session;
  /** Replays past state changes to `report`, and subscribes it to future ones. */
  readonly subscribe: (report: (change: StateChange) => void) => void;
}

/**
 * Replaces a client's session when it expires.
 *
 * Invariant: a client has one session at a time. A new one is opened only under the same history ID, and only
 * after the client has abandoned everything tied to the old one. Nothing carries over: operations may have
 * unknown outcomes, keys are deleted, and locks may have had other owners in between. Recipes must recreate
 * their own state.
 */
export class SessionSuccession {
  readonly #connections: Connections;
  readonly #options: ClientOptions;
  readonly #closing = new AbortController();
  readonly #calls = new WaitingCalls(() => this.#settled());
  /** The number of calls that were queued for a session and have not started yet. */
  #waiting = 0;
  #recheck: NodeJS.Timeout | undefined;
  #current: Session;
  /** Pending while a replacement session is being opened. Stays rejected if none can be opened. */
  #next: Promise<void> | undefined;
  /** The last error from an attempt to open the next session. */
  #lastError: QuorateError | undefined;

  private constructor(connections: Connections, options: ClientOptions, first: Opened) {
    this.#connections = connections;
    this.#options = options;
    this.#current = first.session;
    first.subscribe(this.#report);
  }

  /** Creates the first session; see `Session.open`. */
  static async open(
    connections: Connections,
    options: ClientOptions,
    signal: AbortSignal | undefined,
  ): Promise<SessionSuccession> {
    return new SessionSuccession(connections, options, await open(connections, options, signal));
  }

  /** The most recent session, which may have ended. */
  get current(): Session {
    return this.#current;
  }

  /** Whether the next session is being opened. */
  get isReopening(): boolean {
    return this.#next !== undefined;
  }

  /**
   * Whether calls must wait, either for the next session or for confirmation that the current one is alive.
   * After a process pause longer than the TTL, requests sent immediately would be rejected.
   */
  get isUnsettled(): boolean {
    return this.#waiting > 0 || this.isReopening || this.#current.isInDoubt;
  }

  /** The error that currently prevents the session from working or being replaced, if any. */
  get lastError(): QuorateError | undefined {
    return this.#next === undefined ? this.#current.lastError : this.#lastError;
  }

  /**
   * Resolves with a usable session. Rejects with the reason if no further session can be opened, with the
   * last connection error on timeout, or with Cancelled.
   */
  ready(action: string, options: CallOptions): Promise<Session> {
    return this.whenReady(action, options, async (session) => session);
  }

  /** Calls `begin` once a session is usable. Waiting calls start in arrival order, ahead of new calls. */
  async whenReady<Result>(
    action: string,
    options: CallOptions,
    begin: (session: Session) => Promise<Result>,
  ): Promise<Result> {
    if (this.isUnsettled) {
      const missing = this.#next === undefined ? "no live session" : "no new session";
      const lastError = (): QuorateError | undefined => this.lastError;
      const { requestTimeoutMs } = this.#options;
      this.#waiting += 1;
      try {
        await this.#calls.wait((settled) =>
          within(settled, `${action}: ${missing}`, options, requestTimeoutMs, lastError),
        );
      } finally {
        this.#waiting -= 1;
      }
    }
    return begin(this.#current);
  }

  async #settled(): Promise<void> {
    while (this.isReopening || this.#current.isInDoubt) await (this.#next ?? this.#current.resolveDoubt());
  }

  /**
   * Closes the session, or cancels an attempt to open one. Never rejects. While `working` is pending, the
   * session is only retired. If that resolves with false, it is left to expire.
   */
  async close(working?: Promise<boolean>): Promise<void> {
    this.#closing.abort(new Closed("the client was closed"));
    clearTimeout(this.#recheck);
    if (working !== undefined) this.#current.retire();
    const isLeftToExpire = working !== undefined && !(await working);
    await this.#next?.catch(() => undefined);
    await this.#current.close({ isLeftToExpire });
  }

  readonly #report = (change: StateChange): void => {
    // Start reopening before notifying the listener, so that its calls wait for the new session.
    if (change === "expired") this.#reopen();
    this.#options.onStateChange(change);
  };

  #reopen(): void {
    if (!this.#options.reopenSession || this.#next !== undefined || this.#closing.signal.aborted) return;
    const { endError } = this.#current;
    if (endError instanceof HistoryChanged) {
      this.#recheckLater(endError, bounds.historyRecheckMs);
      return;
    }
    this.#next = this.#openNext();
    // Calls that await `#next` still get the error.
    this.#next.catch((error: unknown) => {
      if (error instanceof HistoryChanged) this.#recheckLater(error, bounds.historyRecheckMs);
    });
  }

  /**
   * The endpoints lead to a different cluster, perhaps temporarily. Calls fail immediately, while the client
   * keeps checking whether its own cluster is back. The retry timer does not keep the process alive.
   */
  #recheckLater(error: unknown, meanMs: number): void {
    if (this.#closing.signal.aborted || (error instanceof HistoryChanged && error.hasLostWrites)) return;
    const nextMs = Math.min(2 * meanMs, bounds.historyRecheckMaxMs);
    const check = () => this.#openOnce().catch((next: unknown) => this.#recheckLater(next, nextMs));
    this.#recheck = setTimeout(check, jitteredMs(meanMs)).unref();
  }

  async #openOnce(connectTimeoutMs = this.#options.connectTimeoutMs): Promise<void> {
    const { signal } = this.#closing;
    const options = { ...this.#options, connectTimeoutMs };
    const { session, subscribe } = await open(this.#connections, options, signal, (lastError) => {
      this.#lastError = lastError;
    });
    if (signal.aborted) {
      await session.close();
      throw signal.reason;
    }
    this.#current = session;
    this.#next = undefined;
    subscribe(this.#report);
  }

  async #openNext(): Promise<void> {
    const { signal } = this.#closing;
    const backoff = new RejectionBackoff();
    for (;;) {
      try {
        // No caller waits for this timeout. Starting again would throw a slow node's work away.
        const { factor } = this.#connections.pool.waits();
        return await this.#openOnce(factor * this.#options.connectTimeoutMs);
      } catch (error) {
        if (signal.aborted) throw signal.reason;
        if (isFinal(error)) throw error;
        // Covers errors that the callback above does not receive, such as all nodes rejecting the
        // credentials.
        if (error instanceof QuorateError) this.#lastError = error;
        await backoff.wait(error);
      }
    }
  }
}

async function open(
  connections: Connections,
  options: ClientOptions,
  signal: AbortSignal | undefined,
  onAttemptError?: (error: QuorateError) => void,
): Promise<Opened> {
  const early: StateChange[] = [];
  let report = (change: StateChange): void => {
    early.push(change);
  };
  const onStateChange = (change: StateChange): void => report(change);
  const session = await Session.open(connections, { ...options, onStateChange }, signal, onAttemptError);
  return {
    session,
    subscribe: (to) => {
      report = to;
      for (const change of early) to(change);
    },
  };
}
