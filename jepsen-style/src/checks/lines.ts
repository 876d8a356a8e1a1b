import { isAscii } from "node:buffer";
import { closeSync, openSync, readSync } from "node:fs";
import { LineDecoder, LineError } from "#common/line-decoder";
import { encodingOf } from "#common/text-encoding";
import { HistoryError } from "../history/history-error.ts";

/** The read buffer size, in bytes. */
const CHUNK_BYTES = 2 ** 16;

const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;

/** Maximum line length. V8 limits strings to just under 2^29 characters, and no event is nearly this long. */
const LINE_BYTES_MAX = 2 ** 27;

/**
 * Yields the lines of a file without line terminators, holding at most one chunk and one line in memory.
 * Propagates errors from `openSync`.
 */
export function* readLines(path: string): Iterable<string> {
  const file = openSync(path, "r");
  /** The lines that the decoder has not seen. */
  let bypassed = 0;
  try {
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    const decoder = new LineDecoder(LINE_BYTES_MAX);
    let isUtf8: boolean | undefined;
    for (let size = readSync(file, chunk); size > 0; size = readSync(file, chunk)) {
      const bytes = chunk.subarray(0, size);
      isUtf8 ??= encodingOf(bytes) === "utf-8";
      const [from, to] = [bytes.indexOf(LINE_FEED) + 1, bytes.lastIndexOf(LINE_FEED)];
      const whole = bytes.subarray(from, to);
      if (!isUtf8 || from > to || !isAscii(whole) || whole.includes(CARRIAGE_RETURN)) {
        yield* decoder.push(bytes);
        continue;
      }
      // Plain lines need no decoding, and converting them together is several times as fast.
      yield* decoder.push(bytes.subarray(0, from));
      const lines = whole.toString("latin1").split("\n");
      bypassed += lines.length;
      yield* lines;
      yield* decoder.push(bytes.subarray(to + 1));
    }
    yield* decoder.end();
  } catch (error) {
    if (!(error instanceof LineError)) throw error;
    const expected =
      error.reason === "too long" ? `lines of at most ${LINE_BYTES_MAX} bytes` : "valid UTF-16";
    throw new HistoryError(error.line + bypassed, `expected ${expected}`);
  } finally {
    closeSync(file);
  }
}
