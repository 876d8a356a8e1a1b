import { apiBounds } from "../bounds.ts";

/**
 * Formats a message as gRPC status details, cutting out the middle if it is too long. A message may quote a
 * request, and a trailer over the client's header limit stalls the whole connection.
 */
export function statusDetails(message: string): string {
  if (Buffer.byteLength(message) <= apiBounds.statusDetailsBytesMax) return message;
  const half = apiBounds.statusDetailsBytesMax / 2;
  const start = Buffer.from(message.slice(0, half)).subarray(0, half);
  const end = Buffer.from(message.slice(-half)).subarray(-half);
  return `${start}…${end}`;
}
