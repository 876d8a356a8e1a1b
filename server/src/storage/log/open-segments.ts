import type { SegmentFile } from "./segment-file.ts";

/**
 * The segments that a log uses. All of them stay open, so that a node whose files were deleted can still
 * apply its entries and send them to a follower.
 */
export class OpenSegments {
  /** Oldest first. */
  readonly #files = new Map<number, SegmentFile>();

  add(file: SegmentFile): void {
    this.#files.set(file.number, file);
  }

  get(number: number): SegmentFile {
    const file = this.#files.get(number);
    if (file === undefined) throw new RangeError(`segment ${number} is not open`);
    return file;
  }

  /**
   * Returns the newest segment that was deleted, moved, replaced or truncated.
   * @throws Error if the file system cannot tell.
   */
  newestLost(): SegmentFile | undefined {
    return [...this.#files.values()].findLast(({ presence }) => presence.check() !== "intact");
  }

  /** Closes the segments whose numbers are lower than `before`. */
  forget(before: number): void {
    for (const [number, file] of this.#files) {
      if (number >= before) continue;
      this.#files.delete(number);
      file.close();
    }
  }
}
