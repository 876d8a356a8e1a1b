import type { OperationRunner } from "../calls/operation.ts";
import { Closed } from "../errors/quorate-error.ts";
import type { MutationOptions } from "../kv/options.ts";
import { Lease } from "./lease.ts";
import { type GrantTarget, whileGranting } from "./pending-grants.ts";
import type { Renewer } from "./renewer.ts";

/** The leases that a client renews until they end or it is closed. */
export class RenewedLeases {
  readonly #runner: OperationRunner;
  readonly #renewer: Renewer;
  readonly #target: GrantTarget;
  readonly #closed: AbortSignal;
  readonly #leases = new Set<Lease>();

  /** `closed` is the client's signal, which is aborted before `close` is called. */
  constructor(runner: OperationRunner, renewer: Renewer, target: GrantTarget, closed: AbortSignal) {
    this.#runner = runner;
    this.#renewer = renewer;
    this.#target = target;
    this.#closed = closed;
  }

  async grant(ttlMs: number, options: MutationOptions): Promise<Lease> {
    const granting = Lease.grant(this.#runner, this.#renewer, ttlMs, options, (ended) =>
      this.#leases.delete(ended),
    );
    const lease = await whileGranting(this.#target, granting);
    if (this.#closed.aborted) lease.end(new Closed("the client is closed"));
    else this.#leases.add(lease);
    return lease;
  }

  /** Stops the renewals. The leases then expire by their TTLs. */
  close(reason: Closed): void {
    for (const lease of [...this.#leases]) lease.end(reason);
  }
}
