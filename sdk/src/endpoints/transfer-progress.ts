import type { Client } from "@grpc/grpc-js";
import { receivedBytes } from "./channel.ts";

/** Received bytes that show a download in progress. Heartbeats and control frames are fewer. */
const PROGRESS_BYTES_MIN = 1_024;

/** Returns a function that tells whether the channel has received `bytesMin` since the previous check. */
export function downloadProgress(channel: Client, bytesMin = PROGRESS_BYTES_MIN): () => boolean {
  let bytes = receivedBytes(channel);
  return () => {
    const before = bytes;
    bytes = receivedBytes(channel);
    return bytes - before >= bytesMin;
  };
}

/**
 * Tells at each expiry of a list's timeout whether to restart it. A page can take longer than any fixed
 * timeout on a slow link. The required rate, 64 kbit/s, is far above that of heartbeats.
 */
export function pageProgress(channel: Client, timeoutMs: number): () => boolean {
  return downloadProgress(channel, Math.max(PROGRESS_BYTES_MIN, 8 * timeoutMs));
}
