import { bounds } from "../bounds.js";
import { TooLarge } from "../errors/quorate-error.js";

/** Approximate memory per tracked key in bytes, excluding its path. */
const KEY_OVERHEAD_BYTES = 128;

/**
 * The keys that exist according to what a watch has delivered, with their mod revisions where known, to
 * compare with a later state. Bounded: throws TooLarge.
 */
export class KnownKeys {
  readonly #watched: string;
  readonly #modRevisions = new Map<string, number>();
  #bytes = 0;

  constructor(watched: string) {
    this.#watched = watched;
  }

  /**
   * The mod revision a key was delivered with, 0 when only its path is known; undefined when it did not
   * exist.
   */
  get(path: string): number | undefined {
    return this.#modRevisions.get(path);
  }

  paths(): IterableIterator<string> {
    return this.#modRevisions.keys();
  }

  put(path: string, modRevision: number): void {
    if (!this.#modRevisions.has(path)) this.#bytes += bytesOf(path);
    this.#modRevisions.set(path, modRevision);
    if (this.#bytes <= bounds.watchKnownBytesMax) return;
    const limit = `${bounds.watchKnownBytesMax} bytes (watchKnownBytesMax)`;
    throw new TooLarge(`watch ${this.#watched}: relisting would need more than ${limit} of memory for keys`);
  }

  delete(path: string): void {
    if (this.#modRevisions.delete(path)) this.#bytes -= bytesOf(path);
  }
}

function bytesOf(path: string): number {
  return KEY_OVERHEAD_BYTES + 2 * path.length;
}
