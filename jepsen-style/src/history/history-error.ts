import { isText } from "#common/line-decoder";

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

/** Throws if the line contained invalid UTF-8, because different values could then compare as equal. */
export function requireText(text: string, line: number): void {
  if (!isText(text))
    throw new HistoryError(line, "expected text in UTF-8: save the file in that encoding, or decompress it");
}
