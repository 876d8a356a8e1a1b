import type { Http2Session } from "node:http2";
import { Writable } from "node:stream";
import { Metadata, type ServerUnaryCall } from "@grpc/grpc-js";
import { writeInPieces } from "../../transport/piecewise-writes.ts";
import { ping, sessionOf } from "../../transport/pings.ts";
import { tolerateStall } from "../../transport/stall-timeout.ts";
import { EncodedMessage } from "./encoded-message.ts";

// grpc-js handles only complete messages, and it copies them, so these functions use a call's private HTTP/2
// stream. Tests fail if a grpc-js update moves that stream.

type Call = Pick<ServerUnaryCall<unknown, unknown>, "sendMetadata">;

/**
 * Starts the response of a unary call, and returns the stream to write its `length` bytes to. The call must
 * then be ended with a status and no message.
 */
export function beginMessage(call: Call, length: number): Writable {
  const stream = responseStreamOf(call);
  stream.write(messagePrefix(length));
  return stream;
}

/** Lets a streaming call accept an {@link EncodedMessage} among its other responses. */
export function acceptEncodedMessages(call: Call & Writable): void {
  const write = call._write;
  call._write = (message: unknown, encoding, done) => {
    if (!(message instanceof EncodedMessage)) {
      write.call(call, message, encoding, done);
      return;
    }
    const stream = responseStreamOf(call);
    const buffers = [messagePrefix(message.length), ...message.buffers];
    writeInPieces(
      stream,
      buffers,
      // grpc-js ends the stream at the call's deadline.
      (piece, sent) => (stream.writableEnded ? sent(new Error("the call ended")) : stream.write(piece, sent)),
      // After an error, grpc-js cancels the call.
      (error) => error || done(),
    );
  };
}

/** Calls `listener` whenever bytes of the call's requests arrive, before a complete message is delivered. */
export function onRequestBytes(call: Call, listener: () => void): void {
  // Unlike `on`, this does not resume a stream that grpc-js has paused.
  streamOf(call).prependListener("data", listener);
}

/** Keeps a streaming call with a slow client open until it ends, while `holdsLittle` returns true. */
export function tolerateSlowReader(call: Call & Writable, holdsLittle: () => boolean): void {
  const stream = streamOf(call);
  tolerateStall(stream, () => !call.writableEnded && !stream.writableEnded && holdsLittle());
}

/** Calls `responded` if the call's client acknowledges a ping. */
export function pingClient(call: Call, responded: () => void): void {
  ping(connectionOf(call), responded);
}

/** Returns the connection of a call, or undefined once the call has closed. */
export function connectionOf(call: object): Http2Session | undefined {
  return sessionOf(streamOf(call));
}

function responseStreamOf(call: Call): Writable {
  call.sendMetadata(new Metadata());
  return streamOf(call);
}

function streamOf(call: object): Writable {
  const outer: object = Object(Reflect.get(call, "call"));
  // An interceptor may wrap the call.
  const stream: unknown = Reflect.get(Reflect.get(outer, "nextCall") ?? outer, "stream");
  if (!(stream instanceof Writable)) throw new Error("a gRPC call has no HTTP/2 stream");
  return stream;
}

function messagePrefix(length: number): Buffer {
  // The first byte says that the message is not compressed.
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(length, 1);
  return prefix;
}
