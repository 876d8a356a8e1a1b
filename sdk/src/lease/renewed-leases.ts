import type { OperationRunner } from "../calls/operation.js";
import { Closed } from "../errors/quorate-error.js";
import type { MutationOptions } from "../kv/options.js";
import { Lease } from "./lease.js";
import type { Renewer } from "./renewer.js";

/** The leases that a client renews until they end or it is closed. */
export class RenewedLeases {
  readonly #runner: OperationRunner;
  readonly #renewer: Renewer;
  readonly #closed: AbortSignal;
  readonly #leases = new Set<Lease>();

  /** `closed` is the client's signal, which is aborted before `close` is called. */
  constructor(runner: OperationRunner, renewer: Renewer, closed: AbortSignal) {
    this.#runner = runner;
    this.#renewer = renewer;
    this.#closed = closed;
  }

  async grant(ttlMs: number, options: MutationOptions): Promise<Lease> {
    const lease = await Lease.grant(this.#runner, this.#renewer, ttlMs, options, (ended) =>
      this.#leases.delete(ended),
    );
    if (this.#closed.aborted) lease.end(new Closed("the client is closed"));
    else this.#leases.add(lease);
    return lease;
  }

  /** Stops the renewals. The leases then expire by their TTLs. */
  close(reason: Closed): void {
    for (const lease of [...this.#leases]) lease.end(reason);
  }
}
