import type { Key } from "./key.ts";

/**
 * Number of shards, a power of two. With a million keys, each holds about 16,000 and can be resized in a
 * millisecond or two.
 */
const PARTS = 64;

/**
 * A sharded map by key. A single Map rehashes all its entries when it grows, which blocks the node for 100 ms
 * or more at a million keys; a shard takes 1/64 of that. A Map also cannot hold more than 2^24 keys.
 *
 * A custom hash table would be three times as fast, but its hash function would be public, so clients could
 * stall every node with colliding keys.
 */
export class KeyTable<Value> {
  readonly #parts: Map<Key, Value>[] = Array.from({ length: PARTS }, () => new Map<Key, Value>());

  get(key: Key): Value | undefined {
    return this.#partOf(key).get(key);
  }

  set(key: Key, value: Value): void {
    this.#partOf(key).set(key, value);
  }

  delete(key: Key): void {
    this.#partOf(key).delete(key);
  }

  /**
   * Selects the shard by the end of the key, where keys differ most. An uneven distribution affects only
   * performance.
   */
  #partOf(key: Key): Map<Key, Value> {
    const { length } = key;
    let mix = length;
    for (let at = Math.max(0, length - 4); at < length; at += 1) mix = (mix * 31 + key.charCodeAt(at)) | 0;
    const part = this.#parts[(mix ^ (mix >>> 7)) & (PARTS - 1)];
    if (part === undefined) throw new Error("a key belongs to no part of the table");
    return part;
  }
}
