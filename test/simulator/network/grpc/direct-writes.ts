// Replaces the server's `api/grpc/direct-writes.ts`: a simulated call has no HTTP/2 stream.

/** A simulated call accepts encoded messages by itself. */
export function acceptEncodedMessages(): void {}

export function beginMessage(): never {
  throw new Error("no simulated response is large enough to be streamed");
}

/** A simulated request arrives in one piece. */
export function onRequestBytes(): void {}

/** A simulated call resets every slow client. */
export function tolerateSlowReader(): void {}

/** A simulated connection acknowledges every ping, as a gRPC proxy does. */
export function pingClient(_call: unknown, responded: () => void): void {
  responded();
}

/** Only the names in certificates are stored by connection, and simulated connections have none. */
export function connectionOf(): undefined {
  return undefined;
}
