import { closeSync, openSync, readSync } from "node:fs";
import { LineDecoder, LineError } from "#common/line-decoder";
import { HistoryError } from "../history/history-error.js";

/** The read buffer size, in bytes. */
const CHUNK_BYTES = 2 ** 20;

/** Maximum line length. V8 limits strings to just under 2^29 characters, and no event is nearly this long. */
const LINE_BYTES_MAX = 2 ** 27;

/**
 * Yields the lines of a file without line terminators, holding at most one chunk and one line in memory.
 * Propagates errors from `openSync`.
 */
export function* readLines(path: string): Iterable<string> {
  const file = openSync(path, "r");
  try {
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    const decoder = new LineDecoder(LINE_BYTES_MAX);
    for (let size = readSync(file, chunk); size > 0; size = readSync(file, chunk))
      yield* decoder.push(chunk.subarray(0, size));
    yield* decoder.end();
  } catch (error) {
    if (!(error instanceof LineError)) throw error;
    const expected =
      error.reason === "too long" ? `lines of at most ${LINE_BYTES_MAX} bytes` : "valid UTF-16";
    throw new HistoryError(error.line, `expected ${expected}`);
  } finally {
    closeSync(file);
  }
}
