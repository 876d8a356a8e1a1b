import { gaveUp } from "../errors/give-up.js";
import { mostInformativeError } from "../errors/most-informative-error.js";
import { DeadlineExceeded, type QuorateError } from "../errors/quorate-error.js";

/**
 * The last error of each endpoint that was tried. An informative error is not overwritten by a later attempt
 * that merely ran out of time.
 */
export class EndpointTroubles {
  readonly #troubles = new Map<string, QuorateError>();
  #telling: QuorateError | undefined;

  /** `wasCutShort`: the attempt was ended by the call's deadline. */
  add(endpoint: string, error: QuorateError, wasCutShort = false): void {
    // The attempt found out nothing: the earlier reason says more.
    if (wasCutShort && error.code === "UNAVAILABLE" && this.#troubles.has(endpoint)) return;
    this.#troubles.set(endpoint, mostInformativeError(this.#troubles.get(endpoint), error));
    this.#telling = mostInformativeError(this.#telling, error);
  }

  /** The most informative error; undefined when there is none. */
  get telling(): QuorateError | undefined {
    return this.#telling;
  }

  /** The error for giving up: `message`, followed by every endpoint with its reason. */
  gaveUp(message: string): QuorateError {
    if (this.#telling === undefined) return new DeadlineExceeded(message);
    const endpoints = new Map<string, string[]>();
    for (const [endpoint, trouble] of this.#troubles) {
      const prefix = `${endpoint}: `;
      const reason = trouble.message.startsWith(prefix)
        ? trouble.message.slice(prefix.length)
        : trouble.message;
      endpoints.set(reason, [...(endpoints.get(reason) ?? []), endpoint]);
    }
    const reasons = [...endpoints].map(([reason, those]) => `${those.join(", ")}: ${reason}`);
    return gaveUp(message, this.#telling, reasons.join("; "));
  }
}
