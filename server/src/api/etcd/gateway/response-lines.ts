import type { ServerResponse } from "node:http";
import { Http2ServerResponse } from "node:http2";
import { Writable } from "node:stream";
import { type WriteCallback, writeInPieces } from "../../../transport/piecewise-writes.ts";
import type { EncodedMessage } from "../../grpc/encoded-message.ts";

/** One response of a gateway stream, with its line end. */
export interface Line {
  readonly body: string | EncodedMessage;
  readonly sent?: () => void;
}

/**
 * Returns a stream that writes each {@link Line} in an HTTP chunk of its own, since clients read a chunk as
 * one document. The response's head must be written before the first line.
 */
export function responseLines(response: ServerResponse): Writable {
  return new Writable({
    objectMode: true,
    write({ body, sent }: Line, _encoding, next) {
      if (typeof body === "string") {
        const framed = response.chunkedEncoding ? `${chunkHead(Buffer.byteLength(body))}${body}\r\n` : body;
        writeFramed(response, framed, () => sent?.());
        next();
        return;
      }
      writeChunk(response, body, (error) => {
        if (error) return;
        sent?.();
        next();
      });
    },
    final: () => void response.end(),
  });
}

/** Returns the stream that carries a response's body. */
export function outputOf(response: ServerResponse | Http2ServerResponse): Writable {
  return response instanceof Http2ServerResponse ? response.stream : response;
}

function writeChunk(response: ServerResponse, { buffers, length }: EncodedMessage, done: WriteCallback) {
  const framed = response.chunkedEncoding
    ? [Buffer.from(chunkHead(length)), ...buffers, Buffer.from("\r\n")]
    : buffers;
  writeInPieces(outputOf(response), framed, (piece, sent) => writeFramed(response, piece, sent), done);
}

function chunkHead(bytes: number): string {
  return `${bytes.toString(16)}\r\n`;
}

/**
 * Bypasses the framing of Node.js, which would make a chunk of each piece. Every line must take this path:
 * Node.js 26 delays the writes that it frames, and merges them into one chunk.
 */
function writeFramed(response: ServerResponse, data: Buffer | string, sent: WriteCallback): void {
  const { chunkedEncoding } = response;
  response.chunkedEncoding = false;
  response.write(data, sent);
  response.chunkedEncoding = chunkedEncoding;
}
