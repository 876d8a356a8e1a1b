import type { Http2Session } from "node:http2";
import { transportBounds } from "./bounds.ts";
import { bytesSentOn, ping } from "./pings.ts";

/** The flow-control window with which a client, such as nginx, turns flow control off. */
const WINDOW_BYTES_MAX = 2 ** 31 - 1;

/**
 * Pings a client's connection, and destroys it if the client has vanished.
 *
 * gRPC's own pings have one timeout, but a ping queues behind the responses that were sent before it. A proxy
 * without flow control leaves those in the kernel's buffers while its own client is slow, and the node sees
 * no progress meanwhile. Other clients get no longer timeout: a vanished one would stay in lock queues.
 */
export function destroyWhenDead(session: Http2Session): void {
  let acknowledgedBytes = 0;
  /** The time that the pending ping has left; undefined if there is none. */
  let leftMs: number | undefined;
  const timer = setInterval(() => {
    if (leftMs !== undefined) {
      leftMs -= transportBounds.clientPingMs;
      if (leftMs <= 0) session.destroy();
      return;
    }
    const sentBytes = bytesSentOn(session);
    const isUnpaced = session.remoteSettings?.initialWindowSize === WINDOW_BYTES_MAX;
    const mayQueue = isUnpaced && sentBytes - acknowledgedBytes > transportBounds.clientQueuedPingBytes;
    leftMs = mayQueue ? transportBounds.clientQueuedPingMs : transportBounds.clientPingMs;
    ping(session, () => {
      acknowledgedBytes = sentBytes;
      leftMs = undefined;
    });
  }, transportBounds.clientPingMs).unref();
  session.once("close", () => clearInterval(timer));
}
