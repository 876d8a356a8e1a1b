import {
  Cancelled,
  Closed,
  DeadlineExceeded,
  HistoryChanged,
  LeaseNotFound,
  NoQuorum,
  OutcomeUnknown,
  QuorateError,
  SessionExpired,
  Unavailable,
} from "../errors/quorate-error.js";
import type { SinglePutOptions } from "../kv/options.js";
import type { PutOutcome } from "../kv/outcome.js";
import type { Granted } from "../lease/lease-calls.js";
import type { Leases } from "../lease/leases.js";
import type { CallOptions } from "../process/call-options.js";
import { Deadline } from "../process/deadline.js";
import { within } from "../process/timeout.js";

/** The share of its TTL that a lease may have used up when its put is confirmed, without being renewed. */
const USED_TTL_SHARE_MAX = 0.1;
/**
 * How many leases one put may take. A second one gets past an outage. If that expires too, the client's
 * writes take longer than the TTL, and further attempts would only add to their backlog.
 */
const LEASES_MAX = 2;

/** The client's members that a put with a TTL uses. None of them needs a session. */
interface LeaseClient extends Pick<Leases, "grantLease" | "keepLeaseAlive" | "revokeLease"> {
  readonly requestTimeoutMs: number;
  put(path: string, value: string | Uint8Array, options: SinglePutOptions): Promise<PutOutcome>;
}

/**
 * Implements `put` with `ttlMs`: grants a lease, and then puts the key on it. Invariants:
 *
 * 1. The lease belongs to no session and is not kept alive, so the key expires without its client.
 * 2. The key never expires sooner than `ttlMs` after the call began. A lease that has aged while the put was
 *    delayed is renewed once, so that the key gets nearly its whole TTL.
 * 3. The put is applied at most once. It is repeated only after the cluster has rejected it.
 * 4. The lease is revoked only if the put is certain not to have been applied. If the revocation fails, the
 *    lease expires by itself.
 * 5. OutcomeUnknown always refers to the put, never to the grant.
 * 6. All steps share one timeout and signal.
 *
 * The put joins the session's order of writes only once it has its lease, so later writes can overtake it.
 * Holding them back would stall every write of the client for a round trip. Sending the grant and the put
 * together would need a lease ID chosen by the client, which moves the servers' counter of IDs.
 */
export async function putWithTtl(
  client: LeaseClient,
  path: string,
  value: string | Uint8Array,
  ttlMs: number,
  options: SinglePutOptions,
): Promise<PutOutcome> {
  const deadline = new Deadline(options.timeoutMs ?? client.requestTimeoutMs);
  const remaining = (): CallOptions => ({ timeoutMs: deadline.leftMs, signal: options.signal });
  try {
    for (let leaseCount = 1; ; leaseCount++) {
      const requestedAtMs = performance.now();
      const lease = await grant(client, ttlMs, remaining());
      try {
        if (deadline.passed) throw new DeadlineExceeded(`put ${path}: gave up while granting its lease`);
        const outcome = await client.put(path, value, { ...options, ...remaining(), lease: lease.id });
        if (performance.now() - requestedAtMs > USED_TTL_SHARE_MAX * lease.ttlMs) {
          // The put has been applied, so the call succeeds even if the renewal fails.
          await client.keepLeaseAlive(lease.id, remaining()).catch(() => undefined);
        }
        return { ...outcome, lease: lease.id };
      } catch (error) {
        if (!(error instanceof LeaseNotFound)) {
          if (isNotApplied(error)) await revoke(client, lease, remaining());
          throw error;
        }
        if (leaseCount === LEASES_MAX) {
          const message = `put ${path}: not applied: the write took longer than its TTL of ${lease.ttlMs} ms`;
          throw new Unavailable(message, { cause: error });
        }
      }
    }
  } finally {
    deadline.cancel();
  }
}

function isNotApplied(error: unknown): boolean {
  return error instanceof QuorateError && error.outcome === "did-not-happen";
}

/** The reasons for which a client stops waiting for a response, besides Unavailable. */
const interruptions = [Cancelled, Closed, DeadlineExceeded, HistoryChanged, NoQuorum, SessionExpired];

/** Grants the lease. If its outcome is unknown, the error is still definite, because no put was sent. */
async function grant(client: LeaseClient, ttlMs: number, options: CallOptions): Promise<Granted> {
  try {
    return await client.grantLease(ttlMs, options);
  } catch (error) {
    if (!(error instanceof OutcomeUnknown)) throw error;
    const reason = error.cause instanceof Error ? error.cause : error;
    const Definite = interruptions.find((each) => reason instanceof each) ?? Unavailable;
    // The message of an OutcomeUnknown says "may have been applied", which would be read as about the put.
    const detail = reason instanceof OutcomeUnknown ? "" : `: ${reason.message}`;
    const message = `put: not applied, because its lease was not confirmed${detail}`;
    throw new Definite(message, { cause: reason.cause });
  }
}

/** Revokes an unused lease. After the call's timeout or abort, that continues in the background. */
async function revoke(client: LeaseClient, lease: Granted, options: CallOptions): Promise<void> {
  await within(client.revokeLease(lease.id), "put", options, client.requestTimeoutMs).catch(() => undefined);
}
