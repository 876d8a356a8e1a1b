import { randomBytes } from "node:crypto";
import { storageBounds } from "../bounds.ts";
import { statusOf } from "../file-presence.ts";
import { freeBytesOf } from "../free-space.ts";
import type { DiskWork } from "./disk-work.ts";
import type { Need, SegmentFolder } from "./segment-file.ts";

/**
 * Preallocates the next segment in the background. Creating it on demand would block writes for tens of
 * milliseconds.
 */
export class SegmentSupply {
  readonly #folder: SegmentFolder;
  readonly #segmentBytes: number;
  readonly #smallBytes: number;
  /** Number of the segment that is being created, or whose creation failed. */
  #making: number | undefined;
  /** Number of the preallocated segment that is ready for use. */
  #ready: number | undefined;
  /** Whether a write waits for the segment that is being made. */
  #isAwaited = false;
  /** Resolves when all background work has finished. */
  idle: Promise<void> = Promise.resolve();

  constructor(folder: SegmentFolder, segmentBytes: number) {
    this.#folder = folder;
    this.#segmentBytes = segmentBytes;
    this.#smallBytes = Math.min(segmentBytes, storageBounds.logRepairSegmentBytes);
  }

  /** Starts creating a segment in the background, unless already started. If that fails, `take` retries. */
  prepare(number: number): void {
    if (this.#making === number || this.#ready === number) return;
    this.#making = number;
    const wanted = (): boolean => this.#making === number;
    const need = (): Need => (!wanted() ? "none" : this.#isAwaited ? "now" : "later");
    const made = this.#folder.makeLater(number, this.#segmentBytes, unique(), need).then(
      () => {
        if (!wanted()) return;
        this.#making = undefined;
        this.#ready = number;
      },
      // Do not retry: on a full disk, each attempt would fail after using up the remaining space that other
      // files need.
      () => undefined,
    );
    this.idle = Promise.all([this.idle, made]).then(() => undefined);
  }

  /** Makes sure that a segment of at least `bytesMin` bytes exists durably. Returns its size. */
  *take(number: number, bytesMin: number, isSmall: boolean): DiskWork<number> {
    const fits = !isSmall && bytesMin <= this.#segmentBytes;
    if (fits) yield* this.#waitFor(number);
    const isReady = fits && this.#isReady(number);
    this.stop();
    const bytes = Math.max(isSmall ? this.#smallBytes : this.#segmentBytes, bytesMin);
    if (isReady) return bytes;
    const folder = this.#folder;
    yield {
      block: () => folder.make(number, bytes, unique()),
      start: (done) =>
        void folder.makeLater(number, bytes, unique(), () => "now").then(() => done(null), done),
    };
    return bytes;
  }

  /**
   * Tries to make a small segment durably, and returns its size. Unlike `take`, this leaves the last space of a
   * disk to other files, and does not fail in the background.
   */
  *tryTakeSmall(number: number): DiskWork<number | undefined> {
    const folder = this.#folder;
    const bytes = this.#smallBytes;
    if ((freeBytesOf(folder.path) ?? 0) < 2 * bytes) return undefined;
    this.stop();
    let made: number | undefined;
    yield {
      block: () => {
        folder.make(number, bytes, unique());
        made = bytes;
      },
      start: (done) =>
        void folder
          .makeLater(number, bytes, unique(), () => "now")
          .then(
            () => {
              made = bytes;
              done(null);
            },
            () => done(null),
          ),
    };
    return made;
  }

  *#waitFor(number: number): DiskWork {
    if (this.#making !== number) return;
    this.#isAwaited = true;
    // A synchronous caller cannot wait for the background work, so it creates the segment itself.
    yield { block: () => undefined, start: (done) => void this.idle.then(() => done(null)) };
  }

  /** The file may have waited for months, and looks like one that nobody needs. */
  #isReady(number: number): boolean {
    return this.#ready === number && statusOf(this.#folder.file(number))?.size === this.#segmentBytes;
  }

  /** Stops making segments; one in progress is dropped. */
  stop(): void {
    this.#making = undefined;
    this.#ready = undefined;
    this.#isAwaited = false;
  }
}

/** Returns a unique suffix for a temporary file name. */
export function unique(): string {
  return randomBytes(8).toString("hex");
}
