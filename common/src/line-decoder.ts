import { isUtf8 } from "node:buffer";
import { encodingOf } from "./text-encoding.ts";

const LINE_FEED = 0x0a;

/** Stands for invalid UTF-8. It is a lone surrogate, to which no valid text decodes. */
export const NOT_TEXT = "\udcff";

/** Whether a line, or a part of one, was decoded from valid bytes. */
export function isText(line: string): boolean {
  return !line.includes(NOT_TEXT) || !/\p{Surrogate}/u.test(line);
}

/** Thrown for input that cannot be split into lines. */
export class LineError extends Error {
  override readonly name = "LineError";
  /** The one-based line number. */
  readonly line: number;
  readonly reason: "too long" | "invalid UTF-16";

  constructor(line: number, reason: LineError["reason"]) {
    super(`line ${line}: ${reason}`);
    this.line = line;
    this.reason = reason;
  }
}

/**
 * Turns chunks of UTF-8, or of UTF-16 with a byte-order mark, into lines that end with LF or CRLF. Invalid
 * UTF-8 becomes {@link NOT_TEXT}, because a log may contain some where it does not matter.
 */
export class LineDecoder {
  readonly #lineBytesMax: number;
  /** The first bytes, until they show the encoding. */
  #start: Buffer | undefined = Buffer.of();
  #utf16: InstanceType<typeof TextDecoder> | undefined;
  /** The unfinished line, in UTF-8. */
  #rest: Uint8Array[] = [];
  #restBytes = 0;
  #line = 1;

  constructor(lineBytesMax: number) {
    this.#lineBytesMax = lineBytesMax;
  }

  /** Yields the lines that a chunk completes. Keeps no reference to the chunk. @throws LineError. */
  *push(chunk: Uint8Array): Generator<string> {
    const bytes = this.#asUtf8(chunk);
    let from = 0;
    for (let end = bytes.indexOf(LINE_FEED); end >= 0; end = bytes.indexOf(LINE_FEED, from)) {
      yield this.#finishLine(bytes.subarray(from, end));
      from = end + 1;
    }
    if (from < bytes.length) this.#rest.push(Buffer.from(bytes.subarray(from)));
    this.#restBytes += bytes.length - from;
    if (this.#restBytes > this.#lineBytesMax) throw new LineError(this.#line, "too long");
  }

  /** Yields the last line, if it has no line ending. @throws LineError. */
  *end(): Generator<string> {
    const last = this.#start ?? this.#fromUtf16();
    if (this.#restBytes + last.length > 0) yield this.#finishLine(last);
  }

  #asUtf8(chunk: Uint8Array): Buffer {
    let bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    if (this.#start !== undefined) {
      bytes = Buffer.concat([this.#start, bytes]);
      // Wait only after half a byte-order mark. Any other single byte may be complete interactive input.
      if (bytes.length < 2 && (bytes[0] ?? 0xff) >= 0xfe) {
        this.#start = bytes;
        return Buffer.of();
      }
      this.#start = undefined;
      const encoding = encodingOf(bytes);
      if (encoding !== "utf-8") this.#utf16 = new TextDecoder(encoding, { fatal: true });
    }
    return this.#utf16 === undefined ? bytes : this.#fromUtf16(bytes);
  }

  #fromUtf16(chunk?: Uint8Array): Buffer {
    try {
      return Buffer.from(this.#utf16?.decode(chunk, { stream: chunk !== undefined }) ?? "");
    } catch {
      throw new LineError(this.#line, "invalid UTF-16");
    }
  }

  #finishLine(last: Buffer): string {
    const bytes = this.#restBytes === 0 ? last : Buffer.concat([...this.#rest.splice(0), last]);
    this.#restBytes = 0;
    this.#line += 1;
    // Any line may have a byte-order mark, since files get concatenated.
    const text = bytes.toString().replace(/^\ufeff|\r$/g, "");
    return text.includes("\ufffd") && !isUtf8(bytes) ? text.replaceAll("\ufffd", NOT_TEXT) : text;
  }
}
