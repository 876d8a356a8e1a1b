import { closeSync, openSync, readSync } from "node:fs";
import { StringDecoder } from "node:string_decoder";
import { HistoryError, NOT_TEXT } from "../history/history-error.js";

/** The read buffer size, in bytes. */
const CHUNK_BYTES = 2 ** 20;

/** Maximum line length. V8 limits strings to just under 2^29 characters, and no event is nearly this long. */
const LINE_CHARACTERS_MAX = 2 ** 27;

/** Some editors start a file with a byte order mark. */
const BYTE_ORDER_MARK = "\ufeff";

/** The character that a decoder substitutes for invalid UTF-8, and its own UTF-8 encoding. */
const REPLACEMENT = "\ufffd";
const REPLACEMENT_BYTES = Buffer.from(REPLACEMENT);

/**
 * Yields the lines of a file without line terminators, holding at most one chunk and one line in memory.
 * Propagates errors from `openSync`.
 */
export function* readLines(path: string): Iterable<string> {
  const file = openSync(path, "r");
  try {
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    const decoder = new StringDecoder("utf8");
    let open = "";
    let line = 1;
    let terminator = "\n";
    for (let size = readSync(file, chunk); size > 0; size = readSync(file, chunk)) {
      let text = decoder.write(chunk.subarray(0, size));
      if (text.includes(REPLACEMENT) && !chunk.subarray(0, size).includes(REPLACEMENT_BYTES)) {
        text = text.replaceAll(REPLACEMENT, NOT_TEXT);
      }
      const isFirst = line === 1 && open === "";
      // Classic Mac OS ends lines with a carriage return alone.
      if (isFirst && /\r./.test(text) && !text.trimEnd().includes("\n")) terminator = "\r";
      const lines = (open + (isFirst && text.startsWith(BYTE_ORDER_MARK) ? text.slice(1) : text)).split(
        terminator,
      );
      open = lines.pop() ?? "";
      line += lines.length;
      if (open.length > LINE_CHARACTERS_MAX) {
        throw new HistoryError(line, `expected lines of at most ${LINE_CHARACTERS_MAX} characters`);
      }
      yield* lines;
    }
    open += decoder.end().replaceAll(REPLACEMENT, NOT_TEXT);
    if (open !== "") yield open;
  } finally {
    closeSync(file);
  }
}
