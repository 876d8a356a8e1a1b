import { Writable } from "node:stream";
import { Metadata, type ServerUnaryCall } from "@grpc/grpc-js";
import { bounds } from "../../../bounds.js";
import { responseTooLarge } from "../errors.js";

/**
 * Starts a response of `length` bytes and returns the stream to write them to. Earlier responses of the call
 * must have been sent. A unary call must then be ended with a status and no message.
 *
 * grpc-js can only send complete messages, and it copies them, so this writes directly to the call's private
 * HTTP/2 stream. Tests fail if a grpc-js update moves that stream.
 * @throws EtcdError if the message is too large for any gRPC client.
 */
export function beginMessage(
  call: Pick<ServerUnaryCall<unknown, unknown>, "sendMetadata">,
  length: number,
): Writable {
  checkMessageLength(length);
  const outer: object = Object(Reflect.get(call, "call"));
  // A streaming call is wrapped by `sendingBatches`.
  const stream: unknown = Reflect.get(Reflect.get(outer, "nextCall") ?? outer, "stream");
  if (!(stream instanceof Writable)) throw new Error("a gRPC call has no HTTP/2 stream");
  call.sendMetadata(new Metadata());
  // The first byte says that the message is not compressed.
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(length, 1);
  stream.write(prefix);
  return stream;
}

/** @throws EtcdError if a message of `length` bytes is too large for any gRPC client. */
export function checkMessageLength(length: number): void {
  if (length <= bounds.grpcResponseBytesMax) return;
  const message = `the response exceeds gRPC's limit of ${bounds.grpcResponseBytesMax} bytes: use a limit, or RangeStream`;
  throw responseTooLarge({ message });
}
