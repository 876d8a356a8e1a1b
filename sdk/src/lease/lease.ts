import type { OperationRunner } from "../calls/operation.ts";
import { inCall } from "../errors/in-call.ts";
import {
  Closed,
  HistoryChanged,
  LeaseNotFound,
  QuorateError,
  SessionExpired,
} from "../errors/quorate-error.ts";
import type { MutationOptions } from "../kv/options.ts";
import { Handle } from "../process/handle.ts";
import { lazyAbortController } from "../process/lazy-abort-controller.ts";
import { leaseCalls } from "./arguments.ts";
import { grantLease, revokeLease } from "./lease-calls.ts";
import { LeaseKeeper } from "./lease-keeper.ts";
import type { Renewer } from "./renewer.ts";

/**
 * A lease. Its keys are deleted together when it expires or is revoked. The client renews it until it is
 * revoked or the client is closed.
 *
 * @example
 * await using lease = await quorate.lease(15_000);
 * await quorate.put("/services/web/a", "10.0.0.1:80", { lease });
 */
export class Lease extends Handle implements AsyncDisposable {
  /** @internal */
  static readonly tracedAs = "lease";
  readonly id: number;
  /**
   * The granted TTL in milliseconds. A requested TTL below the server's minimum is raised to that minimum.
   */
  readonly ttlMs: number;
  readonly #runner: OperationRunner;
  readonly #keeper: LeaseKeeper;
  /** Checks the clock on access, so that a paused process sees the loss before its timers fire. */
  readonly #lost = lazyAbortController(() => this.#keeper.lapsed);
  readonly #onEnd: (lease: Lease) => void;

  private constructor(
    runner: OperationRunner,
    renewer: Renewer,
    id: number,
    ttlMs: number,
    sentAtMs: number,
    onEnd: (lease: Lease) => void,
  ) {
    super();
    this.#runner = runner;
    this.id = id;
    this.ttlMs = ttlMs;
    this.#onEnd = onEnd;
    this.#keeper = new LeaseKeeper({
      renewer,
      leaseId: id,
      ttlMs,
      sentAtMs,
      onLapse: (lastError) => {
        const problem = `lease ${id} may have expired: no keepalive succeeded in time`;
        this.end(
          lastError instanceof HistoryChanged
            ? new HistoryChanged(`${problem}; last: ${lastError.message}`, { cause: lastError })
            : new LeaseNotFound(problem),
        );
      },
      onGone: (changed) =>
        this.end(
          changed === undefined
            ? new LeaseNotFound(`lease ${id} expired or was revoked`)
            : new HistoryChanged(`lease ${id} is gone: ${changed.message}`, { cause: changed }),
        ),
    });
  }

  /** Grants a lease and starts renewing it. `onEnd` is called once, when renewal stops. */
  static async grant(
    runner: OperationRunner,
    renewer: Renewer,
    ttlMs: number,
    options: MutationOptions,
    onEnd: (lease: Lease) => void,
  ): Promise<Lease> {
    const sentAtMs = performance.now();
    const granted = await inCall("lease", grantLease(runner, ttlMs, options));
    return new Lease(runner, renewer, granted.id, granted.ttlMs, sentAtMs, onEnd);
  }

  /**
   * Aborted once the lease is gone, or may have expired according to the client's conservative clock. The
   * client then stops renewing it, so that its keys do not outlive a lease that the application considers
   * lost.
   */
  get signal(): AbortSignal {
    return this.#lost.signal;
  }

  toJSON(): { readonly id: number; readonly ttlMs: number; readonly held: boolean } {
    return { id: this.id, ttlMs: this.ttlMs, held: !this.signal.aborted };
  }

  /**
   * Revokes the lease and deletes its keys. Succeeds if the lease is already gone. If the call is rejected
   * because of a stale fence or a lost quorum, the lease is unchanged and the client keeps renewing it. After
   * OutcomeUnknown the client stops renewing it and aborts `signal`, so the lease expires within about one
   * TTL. It is safe to call `revoke` again.
   */
  async revoke(...args: [options?: MutationOptions]): Promise<void> {
    const [options] = leaseCalls.revoke(...args);
    try {
      await inCall("lease.revoke", revokeLease(this.#runner, this.id, options));
    } catch (error) {
      if (!(error instanceof LeaseNotFound)) {
        if (!revokeHadNoEffect(error)) this.end(new LeaseNotFound(`lease ${this.id} may have been revoked`));
        throw error;
      }
    }
    this.end(new LeaseNotFound(`lease ${this.id} was revoked`));
  }

  /** Stops renewing the lease without notifying the servers, so that it expires after its TTL. */
  end(reason: QuorateError): void {
    if (this.#lost.signal.aborted) return;
    this.#lost.abort(reason);
    this.#keeper.stop();
    this.#onEnd(this);
  }

  /**
   * Revokes the lease. An expired session or a closed client is not an error, because the lease then expires
   * after its TTL. The client also stops renewing the lease after any other error.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await this.revoke();
    } catch (error) {
      this.end(new LeaseNotFound(`lease ${this.id} is no longer renewed, and expires after its TTL`));
      if (!isWithoutSession(error)) throw error;
    }
  }
}

/**
 * Whether a failed revoke definitely had no effect, so that renewal must continue. False if the session has
 * expired or the client is closed, since renewal is then impossible.
 */
function revokeHadNoEffect(error: unknown): boolean {
  return !isWithoutSession(error) && error instanceof QuorateError && error.outcome === "did-not-happen";
}

/**
 * Whether the lease can no longer be renewed, because the session expired, the client was closed or the
 * history ID changed.
 */
function isWithoutSession(error: unknown): boolean {
  return error instanceof SessionExpired || error instanceof HistoryChanged || error instanceof Closed;
}
