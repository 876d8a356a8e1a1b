import type { Http2Session } from "node:http2";
import type { Writable } from "node:stream";
import { bounds } from "../bounds.ts";
import { transportBounds } from "./bounds.ts";
import { PIECE_BYTES_MAX, PIECE_BYTES_MIN, type WriteCallback, writeInPieces } from "./piecewise-writes.ts";
import { bytesSentOn, ping, sessionOf } from "./pings.ts";

type Chunk = { readonly chunk: Buffer | string; readonly encoding: BufferEncoding };

const tolerated = new WeakMap<Writable, () => boolean>();

/**
 * Exempts an output from the timeout while `holdsLittle` returns true. Flow control reports a reader's
 * progress only in steps of up to megabytes, so one that handles small events slowly looks stalled.
 */
export function tolerateStall(output: Writable, holdsLittle: () => boolean): void {
  tolerated.set(output, holdsLittle);
}

/**
 * Destroys an HTTP/2 stream or a socket once its client has read nothing of a pending write for
 * `bounds.clientStalledMs`. Ending it would free nothing, because the end waits behind the unread data. gRPC
 * clients see INTERNAL, after which the SDK and clientv3 resume their watches.
 *
 * Node.js reports only the completion of a write, so large writes are split to observe a slow client's
 * progress. A stream that waits for its share of a saturated connection is not stalled.
 */
export function destroyWhenStalled(output: Writable): void {
  const { _write: write, _writev: writev } = output;
  const timeout = new WriteTimeout(output);
  const split = (chunks: readonly Chunk[], done: WriteCallback): void =>
    writeInPieces(
      output,
      chunks.map(({ chunk, encoding }) => (typeof chunk === "string" ? Buffer.from(chunk, encoding) : chunk)),
      (piece, sent) => write.call(output, piece, BUFFER, timeout.start(sent)),
      done,
    );
  output._write = (chunk: Chunk["chunk"], encoding, done) => {
    if (chunk.length > PIECE_BYTES_MIN) split([{ chunk, encoding }], done);
    else write.call(output, chunk, encoding, timeout.start(done));
  };
  if (!writev) return;
  output._writev = (chunks: Chunk[], done) => {
    if (output.writableLength > PIECE_BYTES_MIN) split(chunks, done);
    else writev.call(output, chunks, timeout.start(done));
  };
}

/** The encoding that Node.js passes with a Buffer. Its type declarations omit it. */
const BUFFER = "buffer" as BufferEncoding;

/** Times the writes of an output, which has at most one in progress. They share a timer. */
class WriteTimeout {
  readonly #output: Writable;
  #timer: NodeJS.Timeout | undefined;
  /** The write in progress, with the bytes that its connection had sent when the timer last started. */
  #pending: { sentBytes: number } | undefined;

  constructor(output: Writable) {
    this.#output = output;
  }

  /** Starts to time a write. Returns the callback to pass in place of `done`. */
  start(done: WriteCallback): WriteCallback {
    const output = this.#output;
    if (output.destroyed) return done;
    this.#pending = { sentBytes: bytesSentOn(sessionOf(output)) };
    if (this.#timer === undefined) {
      this.#timer = setTimeout(() => this.#check(), bounds.clientStalledMs).unref();
      output.on("close", () => clearTimeout(this.#timer));
    } else this.#timer.refresh();
    return (error) => {
      this.#pending = undefined;
      done(error);
    };
  }

  #check(): void {
    const output = this.#output;
    const write = this.#pending;
    if (write === undefined) return;
    this.#timer?.refresh();
    const destroy = (): void => {
      if (this.#pending === write && tolerated.get(output)?.() !== true)
        output.destroy(new Error("the client stopped reading"));
    };
    const session = sessionOf(output);
    const earlierBytes = write.sentBytes;
    write.sentBytes = bytesSentOn(session);
    if (session !== undefined && write.sentBytes - earlierBytes >= PIECE_BYTES_MAX)
      ifUnsaturated(session, destroy);
    else destroy();
  }
}

/**
 * Node.js does not report a stream's own flow control window, so this rules out the other reasons to wait: a
 * queue on the link, which delays a ping, and a connection window that runs out. `unsaturated` is called
 * after a delay, in which a stream that has just been served completes its write.
 */
function ifUnsaturated(session: Http2Session, unsaturated: () => void): void {
  const windowEnd = bytesSentOn(session) + (session.state.remoteWindowSize ?? 0);
  let hasCapacity = false;
  ping(session, (roundTripMs) => {
    hasCapacity = roundTripMs < transportBounds.clientQueuedMs && bytesSentOn(session) < windowEnd;
  });
  setTimeout(() => hasCapacity && unsaturated(), transportBounds.clientQueuedMs).unref();
}
