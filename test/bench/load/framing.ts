/** Length of the header of a gRPC message, in bytes. */
export const MESSAGE_HEAD = 5;

/** Frames a gRPC message: an "uncompressed" flag, the length, and the payload. */
export function framed(message: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(MESSAGE_HEAD + message.length);
  bytes[0] = 0;
  bytes.writeUInt32BE(message.length, 1);
  bytes.set(message, MESSAGE_HEAD);
  return bytes;
}
