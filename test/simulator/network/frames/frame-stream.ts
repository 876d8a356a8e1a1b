import { Metadata } from "@grpc/grpc-js";

// A frame parser that is independent of the server's implementation, which is under test.

/** The gRPC method that the framed transport stands in for. */
export const EXCHANGE = "/quorate.v1.PeerService/Exchange";

const PREFACE_BYTES = "QUORATE FRAMES 1\n".length;
export const LENGTH_BYTES = 4;

/** Splits the bytes that a caller sends into the payloads of frames. */
export class FrameStream {
  #rest: Buffer = Buffer.alloc(0);
  #skipped = PREFACE_BYTES;

  /** Returns the payloads that this chunk completes. */
  add(chunk: Buffer): Buffer[] {
    const payloads: Buffer[] = [];
    this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    while (this.#rest.length >= this.#skipped + LENGTH_BYTES) {
      const start = this.#skipped + LENGTH_BYTES;
      const end = start + this.#rest.readUInt32BE(this.#skipped);
      if (this.#rest.length < end) break;
      payloads.push(this.#rest.subarray(start, end));
      this.#rest = this.#rest.subarray(end);
      this.#skipped = 0;
    }
    return payloads;
  }
}

/** Parses the metadata in a call's first frame. */
export function metadataIn(payload: Buffer): Metadata {
  const metadata = new Metadata();
  for (const [key, value] of Object.entries(JSON.parse(payload.toString()))) metadata.set(key, String(value));
  return metadata;
}
