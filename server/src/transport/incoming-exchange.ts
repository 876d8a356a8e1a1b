import type { ExchangeRequest } from "#proto";
import type { IncomingCall, PeerRejection } from "./handshake.ts";

/** An incoming Exchange call from a peer, over gRPC or the framed protocol. */
export interface IncomingExchange extends IncomingCall {
  getPeer(): string;
  /** Ends the call. */
  finish(rejection: PeerRejection | null): void;
}

/** An accepted Exchange call. */
export interface Exchange {
  receive(request: ExchangeRequest): void;
  /** Called when the caller ends the call or disconnects. */
  end(): void;
}
