import { bounds } from "../bounds.ts";
import { mostInformativeError } from "../errors/most-informative-error.ts";
import type { HistoryChanged, QuorateError } from "../errors/quorate-error.ts";
import { elapsedMs } from "../process/elapsed.ts";
import { processWide } from "../process/process-wide.ts";
import { LeaseClock, type SharedValidity } from "./lease-clock.ts";
import type { Renewer } from "./renewer.ts";

/** Keepalives per TTL: one may be lost and the next still comes in time. */
const KEEP_ALIVES_PER_TTL = 3;
/** The number of unresponsive nodes that a keepalive can try in sequence within one TTL. */
const NODES_PER_TTL = 6;

/** The leases that this process is renewing. `advance` of a test cluster does not expire them. */
const renewedLeases = processWide("renewed-leases", new Set<{ readonly leaseId: number }>());

/** How long a keepalive waits for one node before also trying another, in milliseconds. */
export function hedgeDelayMsOf(ttlMs: number): number {
  return Math.min(ttlMs / NODES_PER_TTL, bounds.keepAliveHedgeDelayMaxMs);
}

/** Options of {@link LeaseKeeper}. */
export interface LeaseKeeperOptions {
  readonly renewer: Renewer;
  readonly leaseId: number;
  readonly ttlMs: number;
  /** The time at which the grant request was sent. */
  readonly sentAtMs: number;
  /** State shared with the thread that keeps the lease alive while this one is busy. */
  readonly shared?: (SharedValidity & { markResponsive(): void }) | undefined;
  /**
   * The lease may have expired: no keepalive was answered in time. Called again if it lapses again after a
   * late renewal. `lastError` is the cause, if known.
   */
  readonly onLapse: (lastError: QuorateError | undefined) => void;
  /** Called when a request sent at `sentAtMs` has renewed the lease. */
  readonly onRenewed?: ((sentAtMs: number) => void) | undefined;
  /** Called when a renewal succeeds after the client had assumed that the lease might have expired. */
  readonly onRevival?: (() => void) | undefined;
  /**
   * Called when a server reports that the lease does not exist, or all servers have a different history ID.
   */
  readonly onGone: (changed: HistoryChanged | undefined) => void;
}

/**
 * Keeps one lease alive, such as a session's, and tracks how long it is guaranteed to be valid.
 *
 * Invariant: the lease is renewed as long as this process runs and some known node with a quorum responds in
 * time. The node has two thirds of the TTL, minus a sixth of the TTL (at most `keepAliveHedgeDelayMaxMs`) for
 * each unresponsive node tried first. A successful keepalive is valid for one TTL from when it was sent,
 * however late its response arrives.
 */
export class LeaseKeeper {
  readonly #options: LeaseKeeperOptions;
  readonly #clock: LeaseClock;
  #timer: NodeJS.Timeout | undefined;
  #cancellation = new AbortController();
  #stopped = false;
  /**
   * Whether a keepalive is in progress. It already fails over between nodes, so a second one would be
   * redundant.
   */
  #renewing = false;
  #renewingSinceMs = 0;
  /** When the latest successful request was sent. A node may have held it for seconds. */
  #renewedAtMs = Number.NEGATIVE_INFINITY;
  /** Why keepalives have failed since the last successful one. */
  #lastError: QuorateError | undefined;

  constructor(options: LeaseKeeperOptions) {
    this.#options = options;
    const { sentAtMs, ttlMs, shared } = options;
    shared?.markResponsive();
    renewedLeases.add(options);
    this.#clock = new LeaseClock(sentAtMs, ttlMs, () => options.onLapse(this.#lastError), undefined, shared);
    this.#scheduleKeepAlive(performance.now());
  }

  /** The next keepalive is due a third of the TTL after the previous one was sent. */
  #scheduleKeepAlive(sentAtMs: number): void {
    const delayMs = this.#options.ttlMs / KEEP_ALIVES_PER_TTL - elapsedMs(sentAtMs);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      () => {
        this.#scheduleKeepAlive(performance.now());
        this.renew();
      },
      Math.max(1, delayMs),
    );
  }

  /** Whether the lease may have expired. */
  get lapsed(): boolean {
    return this.#clock.lapsed;
  }

  /** Why keepalives have failed since the last successful one, if known. */
  get lastError(): QuorateError | undefined {
    return this.#lastError;
  }

  /** Records that a keepalive or other request, sent at `sentAtMs`, renewed the lease for `ttlMs`. */
  renewed(sentAtMs: number, ttlMs: number): void {
    if (this.#stopped) return;
    this.#options.onRenewed?.(sentAtMs);
    const hadLapsed = this.#clock.lapsed;
    this.#clock.renew(sentAtMs, ttlMs);
    this.#lastError = undefined;
    this.#renewedAtMs = Math.max(this.#renewedAtMs, sentAtMs);
    this.#scheduleKeepAlive(this.#renewedAtMs);
    if (this.#renewing && sentAtMs >= this.#renewingSinceMs && !this.#clock.lapsed) {
      // The keepalive in progress is redundant, and would go on dialling other nodes.
      this.#cancellation.abort();
      this.#cancellation = new AbortController();
    }
    if (hadLapsed && !this.#clock.lapsed) this.#options.onRevival?.();
  }

  /** Sends a keepalive now. */
  renew(): void {
    if (this.#stopped) return;
    this.#options.shared?.markResponsive();
    if (this.#renewing) return;
    this.#renewing = true;
    this.#renewingSinceMs = performance.now();
    const { renewer, leaseId, ttlMs } = this.#options;
    const hedgeDelayMs = hedgeDelayMsOf(ttlMs);
    const onAttemptError = (error: QuorateError): void => {
      this.#lastError = mostInformativeError(this.#lastError, error);
    };
    renewer
      .renew(leaseId, {
        timeoutMs: ttlMs,
        hedgeDelayMs,
        validUntilMs: this.#clock.validUntilMs,
        signal: this.#cancellation.signal,
        onAttemptError,
        isLasting: true,
      })
      .then(
        (renewal) => {
          this.#renewing = false;
          if (this.#stopped) return;
          if (renewal.ttlMs > 0) {
            this.renewed(renewal.sentAtMs, renewal.ttlMs);
            // The keepalive was sent before a suspend, or its response came too late, so send another.
            if (this.#clock.lapsed) this.renew();
          } else this.#options.onGone(renewal.changed);
        },
        // Ignore the failure: another keepalive follows, and the clock lapses if none succeeds.
        () => {
          this.#renewing = false;
        },
      );
  }

  /** Stops renewing the lease, and reports a lapse if it has not already. */
  stop(): void {
    if (this.#stopped) return;
    this.#stopped = true;
    renewedLeases.delete(this.#options);
    clearTimeout(this.#timer);
    // Cancel in-flight keepalives, so that they cannot renew the lease again.
    this.#cancellation.abort();
    this.#clock.stop();
  }
}
