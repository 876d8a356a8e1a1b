import { bounds } from "../bounds.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { duration } from "../errors/duration.js";
import { Unavailable } from "../errors/quorate-error.js";
import type { LeaseId } from "../kv/lease-id.js";
import type { SendOnStream } from "../lease/keep-alive-connections.js";
import { KeepAlives } from "../lease/keep-alives.js";
import type { Renewal, Renewer, RenewOptions } from "../lease/renewer.js";
import type { ClientOptions } from "../options/options.js";
import type { OperationQueue } from "./operation-queue.js";
import type { SessionStream } from "./session-stream.js";

/**
 * Keepalives use the session's stream only up to this many pending operations, so that they are not delayed
 * behind them.
 */
const FEW_OPERATIONS = 8;
/**
 * The fraction of a keepalive's hedge delay after which a silent node counts as hung. Below 1, since
 * timers are imprecise.
 */
const SILENT_SHARE = 0.75;
/**
 * In a cluster with many sessions, the fraction of the TTL for which a keepalive tries only the session's
 * node. A keepalive starts with two thirds of the TTL left, so there is still time to try another node.
 */
const PREFERRED_ONLY_SHARE = 1 / 6;

/** What {@link SessionRenewals} needs from its session. */
export interface RenewalsOptions extends Pick<ClientOptions, "backoff"> {
  readonly pool: EndpointPool;
  readonly queue: Pick<OperationQueue, "size" | "lowestPending">;
  /** The session's secret. */
  readonly secret: string;
  /** Returns the current stream, or undefined while disconnected. */
  readonly stream: () => SessionStream | undefined;
  /** Whether the client is closing, in which case it waits for pending responses even from a hung node. */
  readonly isClosing: () => boolean;
  readonly sessionId: () => number;
}

/**
 * Renews leases for a session: on its stream while few operations are pending, and otherwise on separate
 * connections, so that keepalives never queue behind operations. Also triggers a migration away from a hung
 * node.
 */
export class SessionRenewals implements Renewer {
  readonly #options: RenewalsOptions;
  readonly #keepAlives: KeepAlives;

  constructor(options: RenewalsOptions) {
    this.#options = options;
    this.#keepAlives = new KeepAlives(options.pool, options.backoff, () => options.stream()?.endpoint, {
      idleStream: (endpoint) => this.#idleStream(endpoint),
      secret: options.secret,
    });
  }

  /** Resumes the renewals that were waiting for a stream. */
  resume(): void {
    this.#keepAlives.resume();
  }

  async renew(leaseId: LeaseId, options: RenewOptions): Promise<Renewal> {
    const { pool, stream, sessionId } = this.#options;
    const { pacing } = pool;
    const { timeoutMs } = options;
    // Cap the delay so that a second node is always tried in the last quarter of the TTL, regardless of the
    // session count.
    const staggerMs = Math.min(pacing.suspicionMs, timeoutMs / 4);
    const resumeMs = stream() === undefined && staggerMs > bounds.tickMs ? staggerMs : 0;
    // Migrating to another node also renews the session. Relying on that needs only one new connection per
    // client.
    const isOwn = leaseId === sessionId();
    const preferredOnlyMs = pacing.scaled(resumeMs, isOwn ? timeoutMs : timeoutMs * PREFERRED_ONLY_SHARE);
    const hedgeDelayMs = Math.max(options.hedgeDelayMs + staggerMs, isOwn ? preferredOnlyMs : 0);
    const renewal = await this.#keepAlives.renew(leaseId, { ...options, hedgeDelayMs, preferredOnlyMs });
    this.#leaveIfSilent(hedgeDelayMs);
    return renewal;
  }

  close(): void {
    this.#keepAlives.close();
  }

  /**
   * Returns a function that sends keepalives on the current stream, if that stream is connected to `endpoint`
   * and has few pending operations.
   */
  #idleStream(endpoint: string): SendOnStream | undefined {
    const { queue } = this.#options;
    const stream = this.#options.stream();
    const isIdle = queue.size <= FEW_OPERATIONS && stream?.endpoint === endpoint && stream.carriesKeepAlives;
    return isIdle ? (ids) => stream.keepAlive(ids, queue.lowestPending) : undefined;
  }

  /**
   * Leaves the current node if it hangs: other nodes respond, but this one has been silent on all connections
   * for about one keepalive hedge delay. Its pending operations are stuck too.
   */
  #leaveIfSilent(hedgeDelayMs: number): void {
    const stream = this.#options.stream();
    if (stream === undefined || this.#options.isClosing()) return;
    const silentMs = Math.min(
      this.#keepAlives.silentMs(stream.endpoint),
      performance.now() - stream.heardAtMs,
    );
    if (silentMs < hedgeDelayMs * SILENT_SHARE) return;
    stream.destroy(new Unavailable(`${stream.endpoint}: no response for ${duration(silentMs)}`));
    this.#options.pool.hangs(stream.endpoint);
  }
}
