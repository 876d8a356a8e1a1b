/** The reads that each client has in progress, by name, so that a burst of its calls needs only a few. */
export class SharedReads<Result> {
  readonly #running = new WeakMap<object, Map<string, Promise<Result>>>();

  /** Joins the client's read of this name if it is in progress, and otherwise starts it. */
  join(client: object, name: string, start: () => Promise<Result>): Promise<Result> {
    const reads = this.#running.get(client) ?? new Map<string, Promise<Result>>();
    const read = reads.get(name) ?? start().finally(() => reads.delete(name));
    this.#running.set(client, reads.set(name, read));
    return read;
  }
}
