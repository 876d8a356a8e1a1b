/** After a keepalive is sent, further ones on the same path are batched for this many milliseconds. */
const GATHER_MS = 10;
/** Maximum leases renewed by one request. Servers accept several times as many. */
export const LEASES_MAX = 10_000;

/**
 * Batches keepalives, since one request per lease would overwhelm a client with thousands of leases. An
 * isolated keepalive is sent immediately, and none waits longer than `GATHER_MS`.
 */
export class KeepAliveBatches<KeepAlive> {
  readonly #send: (batch: readonly KeepAlive[]) => void;
  /** Defined for `GATHER_MS` after each request. */
  #waiting: KeepAlive[] | undefined;

  constructor(send: (batch: readonly KeepAlive[]) => void) {
    this.#send = send;
  }

  add(keepAlive: KeepAlive): void {
    if (this.#waiting === undefined) this.#begin([keepAlive]);
    else this.#waiting.push(keepAlive);
  }

  #begin(batch: readonly KeepAlive[]): void {
    const next: KeepAlive[] = [];
    this.#waiting = next;
    for (let at = 0; at < batch.length; at += LEASES_MAX) this.#send(batch.slice(at, at + LEASES_MAX));
    setTimeout(() => {
      this.#waiting = undefined;
      if (next.length > 0) this.#begin(next);
    }, GATHER_MS);
  }
}
