import { bounds } from "../bounds.ts";
import type { LeaseId } from "../kv/lease-id.ts";
import type { KeepAlives } from "../lease/keep-alives.ts";
import { keepLeaseAlive } from "../lease/lease-calls.ts";
import type { Renewal, Renewer, RenewOptions } from "../lease/renewer.ts";
import type { CallOptions } from "../process/call-options.ts";
import type { CallBoundary } from "../rebuilt-cluster/call-boundary.ts";
import type { SessionSuccession } from "../session/session-succession.ts";

/** The dependencies of {@link RenewalRoute}. */
interface RenewalParts {
  /** Undefined with `session: false`. */
  readonly sessions: SessionSuccession | undefined;
  /** Renews leases without a session. */
  readonly keepAlives: KeepAlives;
  readonly boundary: CallBoundary;
  readonly requestTimeoutMs: number;
}

/**
 * Routes the renewals of the leases that the application has granted. These leases outlive a session, so
 * their renewals cannot wait for the next one, as the calls of `CallRoutes` do.
 */
export class RenewalRoute implements Renewer {
  readonly #parts: RenewalParts;

  constructor(parts: RenewalParts) {
    this.#parts = parts;
  }

  /** Renews a lease in the background. Its error bypasses the boundary. */
  async renew(leaseId: LeaseId, options: RenewOptions): Promise<Renewal> {
    const { sessions, keepAlives } = this.#parts;
    if (sessions === undefined || sessions.isReopening) return keepAlives.renew(leaseId, options);
    const { current } = sessions;
    const renewal = await current.renew(leaseId, options);
    current.noteRenewal(leaseId, renewal);
    return renewal;
  }

  /** Renews a lease once, at the application's request. */
  keepLeaseAlive(
    leaseId: LeaseId,
    { timeoutMs = this.#parts.requestTimeoutMs, signal }: CallOptions,
  ): Promise<number> {
    const options = { timeoutMs, signal, hedgeDelayMs: bounds.silenceTimeoutMs };
    return this.#parts.boundary.pass(keepLeaseAlive(this, leaseId, options));
  }
}
