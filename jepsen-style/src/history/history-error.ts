/** Thrown for a malformed history. Reports the line, what was found and what was expected. */
export class HistoryError extends Error {
  override readonly name = "HistoryError";
  /** The one-based line number. */
  readonly line: number;

  constructor(line: number, message: string) {
    super(`line ${line}: ${message}`);
    this.line = line;
  }
}

/** The placeholder for invalid UTF-8. It is a Unicode noncharacter, so ordinary text does not contain it. */
export const NOT_TEXT = "\ufffe";

/** Throws if the line contained invalid UTF-8, because different values could then compare as equal. */
export function requireText(text: string, line: number): void {
  if (text.includes(NOT_TEXT))
    throw new HistoryError(line, "expected text in UTF-8: save the file in that encoding, or decompress it");
}
