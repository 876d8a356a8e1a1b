import type { HistoryChanged, QuorateError } from "../errors/quorate-error.ts";
import type { LeaseId } from "../kv/lease-id.ts";
import type { CallOptions } from "../process/call-options.ts";

/** The result of a keepalive. */
export interface Renewal {
  /** The lease's time to live in milliseconds; 0 when it does not exist. */
  readonly ttlMs: number;
  /** The time just before the successful call was sent. The servers renewed the lease no earlier. */
  readonly sentAtMs: number;
  /** Set if the lease is lost because all nodes have a different history ID. */
  readonly changed?: HistoryChanged | undefined;
}

/** The overall timeout of a renewal, and its timeout for each node. */
export interface RenewOptions extends CallOptions {
  readonly timeoutMs: number;
  /** How long to wait for a response before also trying another node, in milliseconds. */
  readonly hedgeDelayMs: number;
  /** When the lease may expire without this renewal, if the caller knows. */
  readonly validUntilMs?: number;
  /** Whether a rejection by another cluster would end the lease, rather than fail one call. */
  readonly isLasting?: boolean;
  /** Whether only the session's node should be tried for now. */
  readonly ownNodeOnly?: () => boolean;
  /** Called with the error each time that a node did not renew the lease. */
  readonly onAttemptError?: ((error: QuorateError) => void) | undefined;
}

/** Renews leases without queueing behind the client's other operations. */
export interface Renewer {
  /** Renews one lease. Rejects with a QuorateError if no node responds in time. */
  renew(leaseId: LeaseId, options: RenewOptions): Promise<Renewal>;
}
