import type { Entry } from "../../kv/entry.ts";
import type { CacheChange } from "./cache-update.ts";

/** Returns the index keys of an entry: one, an array of several, or undefined for none. */
export type KeysOf<Key> = (entry: Entry) => Key | readonly Key[] | undefined;

/**
 * A secondary index over a cache's entries, with keys computed by a function. It is updated together with the
 * cache.
 */
export class CacheIndex<Key> {
  readonly #keysOf: KeysOf<Key>;
  readonly #entries = new Map<Key, Map<string, Entry>>();
  /**
   * The index keys computed for each path. They are stored because the key function may not be deterministic.
   */
  readonly #keys = new Map<string, readonly Key[]>();

  constructor(keysOf: KeysOf<Key>) {
    this.#keysOf = keysOf;
  }

  /** The entries with the given index key, in no particular order; empty when there are none. */
  get(key: Key): Entry[] {
    return [...(this.#entries.get(key)?.values() ?? [])];
  }

  /** The index keys that have at least one entry. */
  keys(): Key[] {
    return [...this.#entries.keys()];
  }

  /** Updates the index after the cache has changed. */
  take(changes: readonly CacheChange[]): void {
    for (const { path, entry } of changes) {
      this.#remove(path);
      if (entry !== undefined) this.#add(path, entry);
    }
  }

  #add(path: string, entry: Entry): void {
    const keys = this.#read(entry);
    if (keys.length === 0) return;
    this.#keys.set(path, keys);
    for (const key of keys) {
      const found = this.#entries.get(key) ?? new Map<string, Entry>();
      this.#entries.set(key, found.set(path, entry));
    }
  }

  #remove(path: string): void {
    for (const key of this.#keys.get(path) ?? []) {
      const found = this.#entries.get(key);
      found?.delete(path);
      if (found?.size === 0) this.#entries.delete(key);
    }
    this.#keys.delete(path);
  }

  #read(entry: Entry): readonly Key[] {
    try {
      const keys = this.#keysOf(entry);
      if (keys === undefined) return [];
      return isList(keys) ? keys : [keys];
    } catch {
      // Leave the entry out of the index. Otherwise one malformed value would end the cache of every client.
      return [];
    }
  }
}

function isList<Key>(keys: Key | readonly Key[]): keys is readonly Key[] {
  return Array.isArray(keys);
}
