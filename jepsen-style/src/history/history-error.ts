/** A history that cannot be read: the line, what was found and what was expected. */
export class HistoryError extends Error {
  override readonly name = "HistoryError";
  /** The line in the file, from 1. */
  readonly line: number;

  constructor(line: number, message: string) {
    super(`line ${line}: ${message}`);
    this.line = line;
  }
}

/** Stands for bytes of a file that are not UTF-8. It is not a character, so no text contains it. */
export const NOT_TEXT = "\ufffe";

/** Throws if the line contained invalid UTF-8, because different values could then compare as equal. */
export function requireText(text: string, line: number): void {
  if (text.includes(NOT_TEXT))
    throw new HistoryError(line, "expected text in UTF-8: save the file in that encoding, or decompress it");
}
