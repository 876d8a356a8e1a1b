/** Detects the encoding from the byte-order mark: UTF-16 (as written by PowerShell), or UTF-8 by default. */
export function encodingOf([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
}

/**
 * Decodes a text file: UTF-8 with or without a byte-order mark, or UTF-16 with one.
 * @throws Error for any other encoding, such as Latin-1.
 */
export function decodeTextFile(bytes: Uint8Array): string {
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch (cause) {
    throw new Error("it is not in UTF-8: save it in that encoding", { cause });
  }
}

const strictUtf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/**
 * Decodes a stored value; undefined unless it is valid UTF-8. A byte-order mark is kept, so that the text
 * encodes to the same bytes again.
 */
export function decodeValue(bytes: Uint8Array): string | undefined {
  try {
    return strictUtf8.decode(bytes);
  } catch {
    return undefined;
  }
}
