import { SegmentFile, type SegmentFolder } from "./segment-file.js";

/**
 * Reads from the segments of a log. Keeps all of them open, so that a node whose files were deleted can still
 * apply its entries and send them to a follower.
 */
export class SegmentReader {
  readonly #folder: SegmentFolder;
  readonly #files = new Map<number, SegmentFile>();

  constructor(folder: SegmentFolder) {
    this.#folder = folder;
  }

  /** Opens a segment, unless it is open already. */
  open(segment: number): SegmentFile {
    let file = this.#files.get(segment);
    if (file === undefined) {
      file = new SegmentFile(this.#folder, segment, "r");
      this.#files.set(segment, file);
    }
    return file;
  }

  read(segment: number, offset: number, bytes: number): Buffer {
    return this.open(segment).read(offset, bytes);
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
