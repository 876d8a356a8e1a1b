interface Link<Event> {
  /** Undefined once it has been removed. */
  listener: ((event: Event) => void) | undefined;
  earlier: Link<Event> | undefined;
  later: Link<Event> | undefined;
}

/**
 * Listeners that come and go with every call. They form a linked list, because a long-lived `Set` would keep
 * finished calls alive until a full collection; see `SequenceMap`.
 */
export class Listeners<Event = void> {
  #last: Link<Event> | undefined;

  get isEmpty(): boolean {
    return this.#last === undefined;
  }

  /** Returns a function that removes the listener, and does nothing if it is called again. */
  add(listener: (event: Event) => void): () => void {
    const link: Link<Event> = { listener, earlier: this.#last, later: undefined };
    if (this.#last !== undefined) this.#last.later = link;
    this.#last = link;
    return () => this.#remove(link);
  }

  /** Calls the listeners, oldest first. Skips those that are added or removed meanwhile. */
  notify(event: Event): void {
    const links: Link<Event>[] = [];
    for (let link = this.#last; link !== undefined; link = link.earlier) links.push(link);
    for (const { listener } of links.reverse()) listener?.(event);
  }

  #remove(link: Link<Event>): void {
    const { earlier, later } = link;
    if (earlier !== undefined) earlier.later = later;
    if (later !== undefined) later.earlier = earlier;
    if (this.#last === link) this.#last = earlier;
    link.listener = undefined;
    link.earlier = undefined;
    link.later = undefined;
  }
}
