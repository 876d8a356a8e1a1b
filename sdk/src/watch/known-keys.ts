import { bounds } from "../bounds.ts";
import { TooLarge } from "../errors/quorate-error.ts";

/** Approximate memory per tracked key in bytes, excluding its path. */
const KEY_OVERHEAD_BYTES = 128;

/**
 * Tracks which keys exist according to the events delivered by a watch, with their mod revisions if known,
 * for comparison with a later listing. Throws TooLarge if its size limit is exceeded.
 */
export class KnownKeys {
  readonly #watched: string;
  readonly #modRevisions = new Map<string, number>();
  #bytes = 0;

  constructor(watched: string) {
    this.#watched = watched;
  }

  /**
   * Returns the key's last delivered mod revision, 0 if only its path is known, or undefined if the key is
   * not tracked.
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
