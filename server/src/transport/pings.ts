import type { Http2Session } from "node:http2";
import type { Writable } from "node:stream";

/** A connection's calls share a ping, because Node.js allows only ten pending ones. */
const pings = new WeakMap<Http2Session, ((roundTripMs: number) => void)[]>();

/** Returns the connection of an open HTTP/2 stream, and undefined for any other output. */
export function sessionOf(output: Writable): Http2Session | undefined {
  return Reflect.get(output, "session");
}

/** Returns the bytes that were written to an open connection, and otherwise 0. */
export function bytesSentOn(session: Http2Session | undefined): number {
  return session?.destroyed === false ? (session.socket?.bytesWritten ?? 0) : 0;
}

/** Calls `responded` if the client acknowledges an HTTP/2 ping, which flow control does not hold back. */
export function ping(session: Http2Session | undefined, responded: (roundTripMs: number) => void): void {
  if (session === undefined || session.destroyed) return;
  const waiting = pings.getOrInsertComputed(session, () => []);
  if (waiting.push(responded) > 1) return;
  const sentAtMs = performance.now();
  session.ping((error) => {
    for (const each of waiting.splice(0)) if (!error) each(performance.now() - sentAtMs);
  });
}
