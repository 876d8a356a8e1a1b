/** The HTTP/2 connection preface. */
export const PREFACE = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
/** The maximum frame payload that these servers allow, in bytes. */
const CONTENT_BYTES_MAX = 16_384;
const HEAD_BYTES = 9;

export const frameTypes = { headers: 1, settings: 4, windowUpdate: 8 } as const;
/** The ACK flag of a SETTINGS frame. */
export const ACKNOWLEDGED = 1;

/** An HTTP/2 frame, described by its position in a buffer. */
export interface Frame {
  readonly type: number;
  readonly flags: number;
  readonly from: number;
  readonly content: number;
  readonly to: number;
}

/** Yields the complete frames in `bytes` from `at` on, and undefined for invalid data. */
export function* parseFrames(bytes: Buffer, at: number): Generator<Frame | undefined> {
  for (let from = at; bytes.length >= from + HEAD_BYTES;) {
    const length = bytes.readUIntBE(from, 3);
    if (length > CONTENT_BYTES_MAX) return yield undefined;
    const content = from + HEAD_BYTES;
    const to = content + length;
    if (bytes.length < to) return;
    yield { type: bytes.readUInt8(from + 3), flags: bytes.readUInt8(from + 4), from, content, to };
    from = to;
  }
}
