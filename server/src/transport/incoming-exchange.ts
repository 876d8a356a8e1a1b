import type { ExchangeRequest } from "@quorate/proto";
import type { IncomingCall, Refusal } from "./handshake.js";

/** A call of Exchange by a peer, by gRPC or in frames. */
export interface IncomingExchange extends IncomingCall {
  getPeer(): string;
  /** Ends the call. */
  finish(refusal: Refusal | null): void;
}

/** An accepted Exchange call. */
export interface Exchange {
  receive(request: ExchangeRequest): void;
  /** The caller has ended it, or is gone. */
  end(): void;
}
