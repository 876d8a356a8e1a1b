import type { SessionSearch } from "../connection/session-search.ts";
import type { FleetPacing } from "../endpoints/fleet-pacing.ts";
import { mayBeForeign } from "../endpoints/rejections.ts";
import { duration } from "../errors/duration.ts";
import { gaveUp } from "../errors/give-up.ts";
import { mostInformativeError } from "../errors/most-informative-error.ts";
import { Cancelled, HistoryChanged, type QuorateError } from "../errors/quorate-error.ts";
import { onceAborted } from "../process/abort-listeners.ts";
import { type BackoffOptions, backoffMs } from "../process/backoff.ts";
import { Deadline } from "../process/deadline.ts";
import type { CalledRenewal } from "./keep-alive-calls.ts";
import type { Renewal, RenewOptions } from "./renewer.ts";

/** Errors that every node of the lease's cluster would return. */
const final: ReadonlySet<string> = new Set(["INVALID_ARGUMENT", "TOO_LARGE", "PERMISSION_DENIED"]);

/** The result of a keepalive on the session's stream, or why it was not sent. */
export type StreamRenewal = Renewal | QuorateError | "busy" | "disconnected";

/** The inputs of one renewal. */
interface PendingRenewalOptions {
  readonly pacing: FleetPacing;
  readonly backoff: BackoffOptions;
  readonly sessionSearch: Pick<SessionSearch, "isRunning" | "lastError" | "retryIntervalMs">;
  /** Undefined for a client without a session. */
  readonly onStream: (() => Promise<StreamRenewal>) | undefined;
  /** Returns a function that cancels the call. */
  readonly byCall: (renewal: CalledRenewal) => () => void;
  /** Called once, when the renewal succeeds or fails. */
  readonly settled: (result: Renewal | QuorateError) => void;
}

/**
 * One renewal, from its first attempt to the first successful response.
 *
 * Unless it is busy, the session's stream has the first hedge delay to itself, through an election or a
 * reconnect. Then a call searches beside it.
 */
export class PendingRenewal {
  readonly #options: PendingRenewalOptions;
  readonly #limits: RenewOptions;
  readonly #deadline: Deadline;
  /** Starts the call. */
  #hedge: NodeJS.Timeout | undefined;
  /** Defined once the call has started. */
  #cancelCall: (() => void) | undefined;
  /** The next attempt on the session's stream. */
  #retry: NodeJS.Timeout | undefined;
  #streamAttempts = 0;
  #lastError: QuorateError | undefined;
  /** Stops listening to the caller's signal. */
  #forget: (() => void) | undefined;
  #over = false;

  constructor(limits: RenewOptions, options: PendingRenewalOptions) {
    this.#options = options;
    this.#limits = limits;
    this.#deadline = new Deadline(limits.timeoutMs, () => {
      this.settle(gaveUp(`keepLeaseAlive: gave up after ${duration(limits.timeoutMs)}`, this.#lastError));
    });
  }

  begin(): void {
    const { signal, hedgeDelayMs, timeoutMs } = this.#limits;
    const { onStream, pacing } = this.#options;
    this.#forget =
      signal &&
      onceAborted(signal, () =>
        this.settle(new Cancelled("keepLeaseAlive: aborted", { cause: signal.reason })),
      );
    if (this.#over) return;
    if (onStream === undefined) this.#call();
    else {
      this.#callAfter(hedgeDelayMs + Math.min(pacing.reconnectWindowMs, timeoutMs / 4));
      this.resume();
    }
  }

  /** Sends the keepalive on the session's stream, if the session is connected. */
  resume(): void {
    clearTimeout(this.#retry);
    const attempt = ++this.#streamAttempts;
    void this.#options.onStream?.().then((result) => {
      if (this.#over || result === "disconnected") return;
      if (result === "busy") this.#callUnlessSearching();
      else if (result instanceof Error) this.#failedOnStream(result, attempt);
      else this.settle(result);
    });
  }

  #failedOnStream(error: QuorateError, attempt: number): void {
    this.#failed(error);
    // If the session has moved, the keepalive is already on its new stream.
    if (this.#over || attempt !== this.#streamAttempts) return;
    if (mayBeForeign(error)) this.#call();
    else {
      const delayMs = backoffMs(attempt, this.#options.backoff, Math.random);
      const usualMs = Math.min(delayMs, this.#limits.hedgeDelayMs / 2);
      this.#retry = setTimeout(
        () => this.resume(),
        Math.max(usualMs, this.#options.sessionSearch.retryIntervalMs),
      );
    }
  }

  /** The stream that a session is leaving is often busy with the previous keepalive. */
  #callUnlessSearching(): void {
    const isSearching = this.#options.sessionSearch.isRunning;
    if (!isSearching || this.#limits.ownNodeOnly?.() !== true) this.#call();
  }

  #callAfter(delayMs: number): void {
    const { ownNodeOnly } = this.#limits;
    this.#hedge = setTimeout(() => (ownNodeOnly?.() ? this.#postponeCall() : this.#call()), delayMs);
  }

  /** The session's search takes the place of the call, so its error is the renewal's too. */
  #postponeCall(): void {
    this.#callAfter(this.#limits.hedgeDelayMs / 2);
    const { lastError } = this.#options.sessionSearch;
    if (lastError !== undefined) this.#failed(lastError);
  }

  #call(): void {
    const { hedgeDelayMs, timeoutMs, validUntilMs = 0, isLasting = false } = this.#limits;
    this.#cancelCall ??= this.#options.byCall({
      hedgeDelayMs,
      isLasting,
      waiter: () => ({ timeoutMs, ttlLeftMs: validUntilMs - performance.now() }),
      onError: (error) => this.#failed(error),
      onResult: (result) =>
        this.settle(
          result instanceof HistoryChanged
            ? { ttlMs: 0, sentAtMs: performance.now(), changed: result }
            : result,
        ),
    });
  }

  #failed(error: QuorateError): void {
    if (final.has(error.code)) this.settle(error);
    if (this.#over) return;
    this.#lastError = mostInformativeError(this.#lastError, error);
    this.#limits.onAttemptError?.(error);
  }

  /** Ends the renewal, unless it has ended. */
  settle(result: Renewal | QuorateError): void {
    if (this.#over) return;
    this.#over = true;
    clearTimeout(this.#hedge);
    clearTimeout(this.#retry);
    this.#deadline.cancel();
    this.#cancelCall?.();
    this.#forget?.();
    this.#options.settled(result);
  }
}
