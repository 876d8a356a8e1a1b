import { Writable } from "node:stream";
import { Metadata, type ServerUnaryCall } from "@grpc/grpc-js";
import { bounds } from "../../../bounds.js";
import { responseTooLarge } from "../errors.js";

/**
 * Begins the response to a unary call, a message of `length` bytes, and returns the stream to write those to.
 * The call is then to be ended with a status, and without a message.
 *
 * grpc-js sends only messages that exist as a whole, and copies them. So this writes to the HTTP/2 stream of
 * the call, which is private. If another version of grpc-js keeps it elsewhere, tests fail.
 * @throws EtcdError if no gRPC client accepts such a message.
 */
export function beginMessage(
  call: Pick<ServerUnaryCall<unknown, unknown>, "sendMetadata">,
  length: number,
): Writable {
  if (length > bounds.grpcResponseBytesMax) {
    const message = `the response exceeds gRPC's limit of ${bounds.grpcResponseBytesMax} bytes: use a limit, or RangeStream`;
    throw responseTooLarge({ message });
  }
  const stream: unknown = Reflect.get(Object(Reflect.get(call, "call")), "stream");
  if (!(stream instanceof Writable)) throw new Error("a gRPC call has no HTTP/2 stream");
  call.sendMetadata(new Metadata());
  // The first byte says that the message is not compressed.
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(length, 1);
  stream.write(prefix);
  return stream;
}
