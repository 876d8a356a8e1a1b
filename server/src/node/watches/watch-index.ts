import type { Change, Key } from "../../state-machine/index.ts";
import { RangeWatches } from "./range-watches.ts";
import type { Watch } from "./watch.ts";

/**
 * Finds the watches for a changed key: those of the key itself, of each of its ancestors, and of the
 * ranges that hold it.
 */
export class WatchIndex {
  readonly #all = new Set<Watch>();
  readonly #exact = new Map<Key, Set<Watch>>();
  readonly #subtrees = new Map<Key, Set<Watch>>();
  readonly #ranges = new RangeWatches<Watch>();

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  get size(): number {
    return this.#all.size;
  }

  add(watch: Watch): void {
    this.#all.add(watch);
    const { spec } = watch;
    if (spec.kind === "range") {
      this.#ranges.add(spec, watch);
      return;
    }
    const index = spec.recursive ? this.#subtrees : this.#exact;
    const watches = index.get(spec.key);
    if (watches === undefined) index.set(spec.key, new Set([watch]));
    else watches.add(watch);
  }

  /** Removes a watch, if it is there. */
  delete(watch: Watch): void {
    if (!this.#all.delete(watch)) return;
    const { spec } = watch;
    if (spec.kind === "range") {
      this.#ranges.delete(spec, watch);
      return;
    }
    const index = spec.recursive ? this.#subtrees : this.#exact;
    const watches = index.get(spec.key);
    if (watches?.delete(watch) && watches.size === 0) index.delete(spec.key);
  }

  /**
   * Offers a change to all watches that cover its key, and returns their number. Adds the watches that accept
   * it to `touched`.
   */
  offer(change: Change, touched: Set<Watch>): number {
    let count = 0;
    for (const watches of this.#watchesCovering(change.key)) {
      count += watches.size;
      for (const watch of watches) if (watch.take(change)) touched.add(watch);
    }
    return count;
  }

  /** Whether any watch needs the value that was written to `key` at `revision`. */
  needsValue(key: Key, revision: number): boolean {
    for (const watches of this.#watchesCovering(key)) {
      for (const watch of watches) if (watch.needsValue(key, revision)) return true;
    }
    return false;
  }

  all(): Iterable<Watch> {
    return this.#all;
  }

  #watchesCovering(key: Key): ReadonlySet<Watch>[] {
    const found: ReadonlySet<Watch>[] = [];
    const exact = this.#exact.get(key);
    if (exact !== undefined) found.push(exact);
    if (this.#subtrees.size > 0) {
      // The key itself, each ancestor, and the root, whose key is empty.
      for (let end = key.length; end >= 0; end = end === 0 ? -1 : key.lastIndexOf("/", end - 1)) {
        const watches = this.#subtrees.get(key.slice(0, end));
        if (watches !== undefined) found.push(watches);
      }
    }
    return this.#ranges.isEmpty ? found : found.concat(this.#ranges.watchesContaining(key));
  }
}
