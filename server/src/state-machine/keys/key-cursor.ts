import type { Entry } from "./entry.ts";
import type { Key } from "./key.ts";
import type { Mvcc } from "./mvcc.ts";
import type { OrderedCursor } from "./ordered-keys.ts";

/** Walks, in order, the keys that exist at one revision. Any change of the store invalidates it. */
export interface KeyCursor {
  /** The current key, or undefined once the cursor is exhausted. */
  readonly key: Key | undefined;
  /** Moves to the first key at or after `from`. */
  seek(from: Key): void;
  /** Moves to the next key. */
  next(): void;
  /** Whether `key` exists at the cursor's revision. */
  exists(key: Key): boolean;
  /** Returns the entry of `key` at the cursor's revision. */
  entry(key: Key): Entry | undefined;
}

/** Returns a cursor over the store at `revision`, which must be readable. Call `seek` to position it. */
export function cursorAt(mvcc: Mvcc, revision: number): KeyCursor {
  return revision === mvcc.revision ? new CurrentCursor(mvcc) : new PastCursor(mvcc, revision);
}

class CurrentCursor implements KeyCursor {
  readonly #mvcc: Mvcc;
  readonly #live: OrderedCursor;

  constructor(mvcc: Mvcc) {
    this.#mvcc = mvcc;
    this.#live = mvcc.live.seek("");
  }

  get key(): Key | undefined {
    return this.#live.key;
  }

  seek(from: Key): void {
    this.#live.seek(from);
  }

  next(): void {
    this.#live.next();
  }

  exists(key: Key): boolean {
    return this.#mvcc.get(key) !== undefined;
  }

  entry(key: Key): Entry | undefined {
    return this.#mvcc.get(key);
  }
}

/**
 * Merges the keys that exist now with the deleted ones, and skips those that did not exist at the revision.
 */
class PastCursor implements KeyCursor {
  readonly #mvcc: Mvcc;
  readonly #revision: number;
  readonly #live: OrderedCursor;
  readonly #deleted: OrderedCursor;

  constructor(mvcc: Mvcc, revision: number) {
    this.#mvcc = mvcc;
    this.#revision = revision;
    this.#live = mvcc.live.seek("");
    this.#deleted = mvcc.deleted.seek("");
  }

  get key(): Key | undefined {
    const live = this.#live.key;
    const deleted = this.#deleted.key;
    if (live === undefined) return deleted;
    return deleted === undefined || live < deleted ? live : deleted;
  }

  seek(from: Key): void {
    this.#live.seek(from);
    this.#deleted.seek(from);
    this.#settle();
  }

  next(): void {
    this.#step(this.key);
    this.#settle();
  }

  exists(key: Key): boolean {
    return this.#mvcc.existsAt(key, this.#revision);
  }

  entry(key: Key): Entry | undefined {
    return this.#mvcc.getAt(key, this.#revision);
  }

  #settle(): void {
    for (let key = this.key; key !== undefined && !this.exists(key); key = this.key) this.#step(key);
  }

  #step(key: Key | undefined): void {
    // No key is in both indexes.
    if (this.#live.key === key) this.#live.next();
    else this.#deleted.next();
  }
}
