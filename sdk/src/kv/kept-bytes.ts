import { markAsUntransferable } from "node:worker_threads";

/**
 * Maximum extra bytes of its message that a value may keep in memory. Node.js's pooled buffers have a similar
 * overhead.
 */
const BESIDES_BYTES_MAX = 16 * 1024;

/**
 * Converts a received value to the Buffer returned to the application. The value is a view into a message of
 * up to several MiB, so a relatively small value is copied to avoid retaining the whole message. Values that
 * are not copied cannot be transferred to another thread, since that would detach the other views.
 */
export function keptBytes(received: Uint8Array): Uint8Array {
  if (received.buffer.byteLength > 2 * received.byteLength + BESIDES_BYTES_MAX) return Buffer.from(received);
  markAsUntransferable(received.buffer);
  if (Buffer.isBuffer(received)) return received;
  return Buffer.from(received.buffer, received.byteOffset, received.byteLength);
}
