import { markAsUntransferable } from "node:worker_threads";

/**
 * Maximum extra bytes of its message that a value may keep in memory. Node.js's pooled buffers have a similar
 * overhead.
 */
const BESIDES_BYTES_MAX = 16 * 1024;

/**
 * A value as applications get it, always a Buffer. A received value is a view into its whole message, of up
 * to some MiB, and would keep all of that in memory: so a value that is small compared with its message is
 * copied. A value that shares its memory cannot be transferred to another thread, since that would empty the
 * others.
 */
export function keptBytes(received: Uint8Array): Uint8Array {
  if (received.buffer.byteLength > 2 * received.byteLength + BESIDES_BYTES_MAX) return Buffer.from(received);
  markAsUntransferable(received.buffer);
  if (Buffer.isBuffer(received)) return received;
  return Buffer.from(received.buffer, received.byteOffset, received.byteLength);
}
