import type { Change, Key } from "../../state-machine/index.js";
import { RangeWatches } from "./range-watches.js";
import type { Watch } from "./watch.js";

/**
 * Finds the live watches for a changed key: those of the key itself, of each of its ancestors, and of the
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
   * Offers a change to all key, subtree and range watches that cover its key. Adds the watches that accept it
   * to `touched`.
   */
  offer(change: Change, touched: Set<Watch>): void {
    const { key } = change;
    offerTo(this.#exact.get(key), change, touched);
    if (this.#subtrees.size > 0) {
      // The changed key itself, each ancestor, and the root, whose key is empty.
      for (let end = key.length; end >= 0; end = end === 0 ? -1 : key.lastIndexOf("/", end - 1)) {
        offerTo(this.#subtrees.get(key.slice(0, end)), change, touched);
      }
    }
    if (this.#ranges.isEmpty) return;
    for (const watches of this.#ranges.holding(key)) offerTo(watches, change, touched);
  }

  all(): Iterable<Watch> {
    return this.#all;
  }
}

function offerTo(watches: ReadonlySet<Watch> | undefined, change: Change, touched: Set<Watch>): void {
  if (watches === undefined) return;
  for (const watch of watches) if (watch.take(change)) touched.add(watch);
}
