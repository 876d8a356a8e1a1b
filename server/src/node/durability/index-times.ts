/** Records when a log index reached each value, with at most one mark per pending entry. */
export class IndexTimes {
  readonly #marks: { readonly index: number; readonly atMs: number }[] = [];

  record(index: number, atMs: number): void {
    // The log was truncated.
    while ((this.#marks.at(-1)?.index ?? 0) > index) this.#marks.pop();
    if (this.#marks.at(-1)?.index !== index) this.#marks.push({ index, atMs });
  }

  /** When the log index first exceeded `index`, if it has. Drops the earlier marks. */
  passedMs(index: number): number | undefined {
    while (this.#marks[0] !== undefined && this.#marks[0].index <= index) this.#marks.shift();
    return this.#marks[0]?.atMs;
  }
}
