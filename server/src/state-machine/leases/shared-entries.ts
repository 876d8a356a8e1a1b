import type { Entry } from "../keys/entry.ts";
import type { Key } from "../keys/key.ts";
import { StoredEntry } from "../keys/stored-entry.ts";
import type { RangeEntry, Result } from "../results/result.ts";

/**
 * Deduplicates the entries of restored session results against the store and each other, as they were before
 * the restart. Otherwise each result would have its own copy, and a state that filled a node's memory could
 * not be loaded again.
 */
export class SharedEntries {
  readonly #current: (key: Key) => Entry | undefined;
  /** The last version of each key seen in a result. */
  readonly #seen = new Map<Key, Entry>();

  /** `current` returns the present version of a key. */
  constructor(current: (key: Key) => Entry | undefined) {
    this.#current = current;
  }

  /** Returns an equal result that uses shared entries. */
  shared(result: Result): Result {
    switch (result.kind) {
      case "put":
        return result.previous === undefined ? result : { ...result, previous: this.#entry(result.previous) };
      case "delete":
        return { ...result, previous: result.previous.map((entry) => this.#entry(entry)) };
      case "range":
        return { ...result, entries: result.entries.map((node) => this.#node(node)) };
      case "txn":
        return { ...result, results: result.results.map((part) => this.shared(part)) };
      case "error":
      case "grant":
      case "done":
        return result;
    }
  }

  #node(node: RangeEntry): RangeEntry {
    if (node.entry === undefined) return node;
    const entry = this.#entry(node.entry);
    return { key: entry.key, entry, childCount: node.childCount };
  }

  #entry(entry: Entry): Entry {
    const seen = this.#seen.get(entry.key);
    if (seen !== undefined && areSame(seen, entry)) return seen;
    const current = this.#current(entry.key);
    const isInMemory = current !== undefined && !(current instanceof StoredEntry);
    const kept = isInMemory && areSame(current, entry) ? current : entry;
    this.#seen.set(kept.key, kept);
    return kept;
  }
}

/**
 * Whether two entries of a key are the same version with the same fields. A result may lack the value or the
 * user.
 */
function areSame(one: Entry, other: Entry): boolean {
  return (
    one.modRevision === other.modRevision &&
    one.value.length === other.value.length &&
    one.valueOmitted === other.valueOmitted &&
    one.user === other.user
  );
}
