import type { WriteStream } from "node:tty";

/** The interval between progress lines when the output is not a terminal, in milliseconds. */
const LOG_INTERVAL_MS = 10_000;

/** Reports progress by updating a single line on a terminal, or by printing a line periodically otherwise. */
export class ProgressLine {
  readonly #stream: Pick<WriteStream, "write"> & { readonly isTTY?: boolean };
  #shownAt = performance.now();
  #shows = false;

  constructor(stream: Pick<WriteStream, "write"> & { readonly isTTY?: boolean }) {
    this.#stream = stream;
  }

  /** Shows the current progress. */
  show(text: string): void {
    if (this.#stream.isTTY === true) {
      this.#stream.write(`\r\x1b[K${text}`);
      this.#shows = true;
      return;
    }
    const now = performance.now();
    if (now - this.#shownAt < LOG_INTERVAL_MS) return;
    this.#shownAt = now;
    this.#stream.write(`${text}\n`);
  }

  /** Clears the line, to make room for the result. */
  end(): void {
    if (this.#shows) this.#stream.write("\r\x1b[K");
    this.#shows = false;
  }
}
