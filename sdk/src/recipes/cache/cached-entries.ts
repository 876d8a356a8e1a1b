import { TooLarge } from "../../errors/quorate-error.ts";
import type { Entry } from "../../kv/entry.ts";
import type { CacheLimits } from "./cache-options.ts";

/** The approximate memory overhead per entry, in bytes, excluding its path and value. */
const ENTRY_OVERHEAD_BYTES = 256;

/** The entries of a subtree by path. */
export class CachedEntries {
  readonly #root: string;
  readonly #limits: CacheLimits;
  readonly #entries = new Map<string, Entry>();
  #bytes = 0;

  /** `root` is the path of the subtree. */
  constructor(root: string, limits: CacheLimits) {
    this.#root = root;
    this.#limits = limits;
  }

  get size(): number {
    return this.#entries.size;
  }

  get(path: string): Entry | undefined {
    return this.#entries.get(path);
  }

  values(): IterableIterator<Entry> {
    return this.#entries.values();
  }

  put(entry: Entry): void {
    this.delete(entry.path);
    // Freeze the entry, since all callers share it.
    this.#entries.set(entry.path, Object.freeze(entry));
    this.#bytes += bytesOf(entry);
  }

  /** Throws TooLarge when a limit is exceeded. Call this after each complete change. */
  checkLimits(): void {
    const { entriesMax, bytesMax } = this.#limits;
    if (this.#entries.size > entriesMax) this.#throwTooLarge(`${entriesMax} entries (entriesMax)`);
    if (this.#bytes > bytesMax) this.#throwTooLarge(`${bytesMax} bytes (bytesMax)`);
  }

  delete(path: string): void {
    const entry = this.#entries.get(path);
    if (entry === undefined) return;
    this.#entries.delete(path);
    this.#bytes -= bytesOf(entry);
  }

  #throwTooLarge(limit: string): never {
    throw new TooLarge(
      `cache ${this.#root}: the subtree has more than ${limit}; cache a smaller subtree or raise the limit`,
    );
  }
}

function bytesOf({ path, value }: Entry): number {
  return ENTRY_OVERHEAD_BYTES + 2 * path.length + value.length;
}
