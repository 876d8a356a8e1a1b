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
  /** Offset of the first unread byte in the first chunk. */
  #at = 0;
  /** Unread bytes in all chunks. */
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
    this.#length ??= this.#read(LENGTH_BYTES, (chunk, at) => chunk.readUInt32BE(at));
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
    return this.#read(count, (chunk, at) => chunk.subarray(at, at + count));
  }

  /** Consumes `count` bytes, if they have arrived, and passes their position to `parse`. */
  #read<Value>(count: number, parse: (chunk: Buffer, at: number) => Value): Value | undefined {
    if (this.#bytes < count) return undefined;
    const first = this.#chunks[0];
    const chunk = first !== undefined && first.length - this.#at >= count ? first : this.#join();
    const value = parse(chunk, this.#at);
    this.#bytes -= count;
    this.#at += count;
    if (this.#at === chunk.length) {
      this.#chunks.shift();
      this.#at = 0;
    }
    return value;
  }

  /** Replaces the chunks with one that holds their unread bytes. */
  #join(): Buffer {
    const joined = Buffer.concat(
      this.#chunks.map((chunk, i) => (i === 0 ? chunk.subarray(this.#at) : chunk)),
    );
    this.#chunks = [joined];
    this.#at = 0;
    return joined;
  }
}
