// Implements the subset of @grpc/grpc-js that the server and SDK use, over the simulated network.
import type { Metadata } from "@grpc/grpc-js";

export { connectivityState, Metadata, status } from "@grpc/grpc-js";
export { Client } from "./client.ts";
export { Server } from "./server.ts";
export { ServerInterceptingCall } from "./server-interceptors.ts";

/** The product checks that credentials have this method. The simulated client never calls it. */
export const credentials = { createInsecure: (): object => ({ _createSecureConnector: () => undefined }) };
export const ServerCredentials = { createInsecure: (): undefined => undefined };

/** The start of a call, as seen by each interceptor. */
interface Starting {
  start(metadata: Metadata, listener: unknown, next: (metadata: Metadata) => void): void;
}

/** Lets an interceptor add metadata to a call, which is how clients identify themselves. */
export class InterceptingCall {
  readonly #next: Pick<InterceptingCall, "start">;
  readonly #starting: Starting;

  constructor(next: Pick<InterceptingCall, "start">, starting: Starting) {
    this.#next = next;
    this.#starting = starting;
  }

  start(metadata: Metadata): void {
    this.#starting.start(metadata, undefined, (given) => this.#next.start(given));
  }
}

export function setLogger(): void {}
