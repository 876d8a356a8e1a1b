import { gaveUp } from "../errors/give-up.ts";
import { mostInformativeError } from "../errors/most-informative-error.ts";
import { DeadlineExceeded, type QuorateError } from "../errors/quorate-error.ts";

/**
 * The last error of each endpoint that was tried. An informative error is not overwritten by a later attempt
 * that merely ran out of time.
 */
export class EndpointErrors {
  readonly #endpointErrors = new Map<string, QuorateError>();
  #mostInformative: QuorateError | undefined;

  /** `wasCutShort`: the attempt was ended by the call's deadline. */
  add(endpoint: string, error: QuorateError, wasCutShort = false): void {
    // An attempt that was cut short says nothing about the endpoint, so keep the earlier error.
    if (wasCutShort && error.code === "UNAVAILABLE" && this.#endpointErrors.has(endpoint)) return;
    this.#endpointErrors.set(endpoint, mostInformativeError(this.#endpointErrors.get(endpoint), error));
    this.#mostInformative = mostInformativeError(this.#mostInformative, error);
  }

  /** The most informative error; undefined when there is none. */
  get mostInformative(): QuorateError | undefined {
    return this.#mostInformative;
  }

  /** Builds the final error: `message`, followed by each endpoint and the reason that it failed. */
  gaveUp(message: string): QuorateError {
    if (this.#mostInformative === undefined) return new DeadlineExceeded(message);
    const endpoints = new Map<string, string[]>();
    for (const [endpoint, lastError] of this.#endpointErrors) {
      const prefix = `${endpoint}: `;
      const reason = lastError.message.startsWith(prefix)
        ? lastError.message.slice(prefix.length)
        : lastError.message;
      endpoints.set(reason, [...(endpoints.get(reason) ?? []), endpoint]);
    }
    const reasons = [...endpoints].map(([reason, those]) => `${those.join(", ")}: ${reason}`);
    return gaveUp(message, this.#mostInformative, reasons.join("; "));
  }
}
