/** A DER-encoded ASN.1 value. Certificates and revocation lists consist of these. */
export interface DerValue {
  readonly tag: number;
  readonly content: Uint8Array;
  /** The whole value, with its tag and length. */
  readonly encoded: Uint8Array;
}

/** The ASN.1 tags that are needed here. */
export const derTag = { integer: 0x02, utcTime: 0x17, generalizedTime: 0x18, sequence: 0x30 } as const;

/**
 * Reads the consecutive values in `bytes`.
 * @throws Error if the last one is incomplete.
 */
export function* readDerValues(bytes: Uint8Array): Generator<DerValue> {
  for (let at = 0; at < bytes.length;) {
    const tag = bytes[at] ?? 0;
    const short = bytes[at + 1] ?? 0;
    // For lengths above 127, this byte gives the number of length bytes that follow.
    const lengthBytes = short < 0x80 ? 0 : short & 0x7f;
    let length = lengthBytes === 0 ? short : 0;
    for (let i = 0; i < lengthBytes; i++) length = length * 256 + (bytes[at + 2 + i] ?? 0);
    const start = at + 2 + lengthBytes;
    if (start + length > bytes.length) throw new Error("it is truncated");
    yield {
      tag,
      content: bytes.subarray(start, start + length),
      encoded: bytes.subarray(at, start + length),
    };
    at = start + length;
  }
}
