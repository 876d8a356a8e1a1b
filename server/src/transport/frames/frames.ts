// A framed protocol for the Exchange RPC. It bypasses gRPC and HTTP/2, whose overhead exceeds the cost of
// processing a small message.
//
// A connection to the peer port begins with PREFACE. The caller then sends frames, each a 4-byte big-endian
// length followed by the payload. The first frame is the call's metadata, as a JSON object of strings. An
// empty frame is a ping, and any other is an ExchangeRequest. The receiver sends ACK when it accepts the
// call, for each ping, and every second while bytes arrive. It rejects or ends a call by closing the
// connection.

/** The preface of a framed connection. Its first byte distinguishes it from HTTP/2 and TLS. */
export const PREFACE = Buffer.from("QUORATE FRAMES 1\n");

/** The acknowledgement byte, which is all that the receiver ever sends. No HTTP response begins with it. */
export const ACK = 1;

/** The response metadata key by which a node announces that it also accepts frames. */
export const FRAMES_KEY = "quorate-frames";

const LENGTH_BYTES = 4;

/** Copies a payload into a length-prefixed frame. */
export function frameOf(payload: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(LENGTH_BYTES + payload.length);
  frame.writeUInt32BE(payload.length);
  frame.set(payload, LENGTH_BYTES);
  return frame;
}

/** Finds the frames in the chunks that a socket delivers. */
export class FrameReader {
  #chunks: Buffer[] = [];
  #bytes = 0;
  /** Length of the next frame, once that has been read. */
  #length: number | undefined;

  add(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
  }

  /**
   * Returns the payload of the next frame, or undefined if it is incomplete.
   * @throws RangeError as soon as its length is known to exceed `bytesMax`.
   */
  next(bytesMax: number): Buffer | undefined {
    this.#length ??= this.take(LENGTH_BYTES)?.readUInt32BE();
    const length = this.#length;
    if (length === undefined) return undefined;
    if (length > bytesMax)
      throw new RangeError(`a frame of ${length} bytes exceeds the limit of ${bytesMax}`);
    const payload = this.take(length);
    if (payload !== undefined) this.#length = undefined;
    return payload;
  }

  /** The next `count` bytes; undefined until they have arrived. They are copied only if they span chunks. */
  take(count: number): Buffer | undefined {
    if (this.#bytes < count) return undefined;
    const [first] = this.#chunks;
    if (first !== undefined && first.length >= count) {
      if (first.length === count) this.#chunks.shift();
      else this.#chunks[0] = first.subarray(count);
      this.#bytes -= count;
      return first.subarray(0, count);
    }
    const joined = Buffer.concat(this.#chunks, this.#bytes);
    this.#bytes -= count;
    this.#chunks = this.#bytes === 0 ? [] : [joined.subarray(count)];
    return joined.subarray(0, count);
  }
}
