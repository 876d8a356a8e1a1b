/** An item with a due time. Only the queue may modify these fields. */
export interface Queued {
  /** Milliseconds. */
  dueMs: number;
  /** Its position in the queue, -1 for none. */
  at: number;
}

/** Items ordered by when they are due, earliest first: a binary heap whose items know their positions. */
export class TimerQueue<Item extends Queued> {
  // Invariant: no item is due before its parent, which is at (at - 1) / 2.
  readonly #heap: Item[] = [];

  get size(): number {
    return this.#heap.length;
  }

  /** The earliest item. */
  get first(): Item | undefined {
    return this.#heap[0];
  }

  /** Yields the items that are due at `nowMs`, roughly the earliest first. The queue must not change meanwhile. */
  *due(nowMs: number): Generator<Item> {
    const positions = [0];
    for (const at of positions) {
      const item = this.#heap[at];
      if (item === undefined || item.dueMs > nowMs) continue;
      yield item;
      positions.push(2 * at + 1, 2 * at + 2);
    }
  }

  /** Schedules an item for `dueMs`, rescheduling it if it is already queued. */
  schedule(item: Item, dueMs: number): void {
    const isLater = dueMs > item.dueMs;
    item.dueMs = dueMs;
    if (this.#heap[item.at] !== item) this.#rise(item, this.#heap.length);
    else if (isLater) this.#sink(item, item.at);
    else this.#rise(item, item.at);
  }

  /** Removes an item, wherever it is; does nothing if it is not queued. */
  remove(item: Item): void {
    const { at } = item;
    if (this.#heap[at] !== item) return;
    item.at = -1;
    const last = this.#heap.pop();
    if (last === undefined || last === item) return;
    if (last.dueMs < item.dueMs) this.#rise(last, at);
    else this.#sink(last, at);
  }

  /** Sifts `item` up from position `from`. */
  #rise(item: Item, from: number): void {
    let at = from;
    while (at > 0) {
      const above = (at - 1) >>> 1;
      const parent = this.#heap[above];
      if (parent === undefined || parent.dueMs <= item.dueMs) break;
      this.#place(parent, at);
      at = above;
    }
    this.#place(item, at);
  }

  /** Sifts `item` down from position `from`. */
  #sink(item: Item, from: number): void {
    let at = from;
    for (;;) {
      const left = this.#heap[2 * at + 1];
      const right = this.#heap[2 * at + 2];
      const child = left !== undefined && right !== undefined && right.dueMs < left.dueMs ? right : left;
      if (child === undefined || item.dueMs <= child.dueMs) break;
      const below = child.at;
      this.#place(child, at);
      at = below;
    }
    this.#place(item, at);
  }

  #place(item: Item, at: number): void {
    this.#heap[at] = item;
    item.at = at;
  }
}
