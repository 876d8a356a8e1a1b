import type { ServiceInstance } from "./instance.ts";

/** Instances in the order of their IDs. A change finds its place by binary search, so nothing is sorted. */
export class SortedInstances {
  readonly #items: ServiceInstance[] = [];
  #snapshot: readonly ServiceInstance[] | undefined;

  /** The array that changes are applied to. It must not reach the application. */
  get items(): readonly ServiceInstance[] {
    return this.#items;
  }

  /** A copy that later changes leave alone. The first read after a change makes it. */
  get snapshot(): readonly ServiceInstance[] {
    this.#snapshot ??= this.#items.slice();
    return this.#snapshot;
  }

  get(id: string): ServiceInstance | undefined {
    const found = this.#items[this.#placeOf(id)];
    return found?.id === id ? found : undefined;
  }

  /** Adds an instance, or replaces the one with its ID. */
  set(instance: ServiceInstance): void {
    const at = this.#placeOf(instance.id);
    const next = this.#items[at];
    if (next === undefined || next.id === instance.id) this.#items[at] = instance;
    else this.#items.splice(at, 0, instance);
    this.#snapshot = undefined;
  }

  delete(id: string): void {
    const at = this.#placeOf(id);
    if (this.#items[at]?.id !== id) return;
    this.#items.splice(at, 1);
    this.#snapshot = undefined;
  }

  /** The index of the first instance whose ID is not less than `id`. */
  #placeOf(id: string): number {
    const precedes = (at: number): boolean => (this.#items[at]?.id ?? id) < id;
    let [low, high] = [0, this.#items.length];
    // A service is loaded in order, which then takes one comparison for each instance.
    if (precedes(high - 1)) return high;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (precedes(middle)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
