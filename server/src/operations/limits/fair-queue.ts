interface Link<Item> {
  readonly item: Item;
  next: Link<Item> | undefined;
}

/** One client's queued items, with a link to the next client in round-robin order. */
interface Lane<Item> {
  readonly client: string;
  first: Link<Item>;
  last: Link<Item>;
  next: Lane<Item> | undefined;
}

/** A queue that serves its clients round-robin, and each client's items in order. */
export class FairQueue<Item> {
  readonly #lanes = new Map<string, Lane<Item>>();
  #first: Lane<Item> | undefined;
  #last: Lane<Item> | undefined;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  add(client: string, item: Item): void {
    const link = { item, next: undefined };
    const lane = this.#lanes.get(client);
    this.#size += 1;
    if (lane === undefined) {
      const opened = { client, first: link, last: link, next: undefined };
      this.#lanes.set(client, opened);
      this.#append(opened);
    } else {
      lane.last.next = link;
      lane.last = link;
    }
  }

  /** Returns a client's oldest queued item. */
  oldestOf(client: string): Item | undefined {
    return this.#lanes.get(client)?.first.item;
  }

  /** The item that `take` returns next. */
  get next(): Item | undefined {
    return this.#first?.first.item;
  }

  take(): Item | undefined {
    const lane = this.#first;
    if (lane === undefined) return undefined;
    const { item, next } = lane.first;
    this.#size -= 1;
    this.#first = lane.next;
    if (this.#first === undefined) this.#last = undefined;
    if (next === undefined) this.#lanes.delete(lane.client);
    else {
      lane.first = next;
      this.#append(lane);
    }
    return item;
  }

  #append(lane: Lane<Item>): void {
    lane.next = undefined;
    if (this.#last === undefined) this.#first = lane;
    else this.#last.next = lane;
    this.#last = lane;
  }
}
