import type { OperationRunner } from "../calls/operation.js";
import { Closed } from "../errors/quorate-error.js";
import type { MutationOptions } from "../kv/options.js";
import { Lease } from "./lease.js";
import type { Renewer } from "./renewer.js";

/** The leases that a client renews until they end or it is closed. */
export class RenewedLeases {
  readonly #runner: OperationRunner;
  readonly #renewer: Renewer;
  readonly #leases = new Set<Lease>();
  #isClosed = false;

  constructor(runner: OperationRunner, renewer: Renewer) {
    this.#runner = runner;
    this.#renewer = renewer;
  }

  async grant(ttlMs: number, options: MutationOptions): Promise<Lease> {
    const lease = await Lease.grant(this.#runner, this.#renewer, ttlMs, options, (ended) =>
      this.#leases.delete(ended),
    );
    if (this.#isClosed) lease.end(new Closed("the client is closed"));
    else this.#leases.add(lease);
    return lease;
  }

  /** Stops the renewals. The leases then expire by their TTLs. */
  close(reason: Closed): void {
    this.#isClosed = true;
    for (const lease of [...this.#leases]) lease.end(reason);
  }
}
