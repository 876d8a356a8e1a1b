import type { Entry } from "../keys/entry.js";
import type { Key } from "../keys/key.js";
import { StoredEntry } from "../keys/stored-entry.js";
import type { RangeEntry, Result } from "../results/result.js";

/**
 * Makes restored results share what they hold with the store and with each other, as they did when the
 * sessions got them: read back from disk, each would have a copy of its own, and a state that filled the
 * memory of a node could not be loaded again.
 */
export class SharedEntries {
  readonly #current: (key: Key) => Entry | undefined;
  /** The version of each key that a result had last. */
  readonly #seen = new Map<Key, Entry>();

  /** `current` returns the present version of a key. */
  constructor(current: (key: Key) => Entry | undefined) {
    this.#current = current;
  }

  /** The same result, without copies. */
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
 * Whether two versions of one key are the same, and hold as much of it: a result may lack the value, or the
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
