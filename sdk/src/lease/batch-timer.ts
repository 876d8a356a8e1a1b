/** After a keepalive is sent, further ones on the same path are batched for this many milliseconds. */
const GATHER_MS = 10;

/**
 * Decides when waiting keepalives are sent, since one request per lease would overwhelm a client with
 * thousands of leases. An isolated keepalive is sent immediately, and none waits longer than `GATHER_MS`.
 */
export class BatchTimer {
  readonly #send: () => void;
  #state: "idle" | "sent" | "requested" = "idle";

  constructor(send: () => void) {
    this.#send = send;
  }

  /** Called when a keepalive has started to wait. */
  request(): void {
    if (this.#state === "idle") this.#flush();
    else this.#state = "requested";
  }

  #flush(): void {
    this.#state = "sent";
    this.#send();
    setTimeout(() => {
      if (this.#state === "requested") this.#flush();
      else this.#state = "idle";
    }, GATHER_MS);
  }
}
