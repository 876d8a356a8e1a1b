/**
 * Tells the watches that have no start revision yet about the client's writes.
 *
 * Invariant: a watch starts before every write that the client sends after the call of `watch`, and learns the
 * result of. A write that is sent after a server has reported a revision gets a higher one, so only those sent
 * earlier matter. The watch waits for them; a write never waits for a watch.
 *
 * A write with an unknown outcome has no revision. Starting at an earlier one in its place would deliver
 * changes from before the call, which the application would take for new.
 */
export class WatchStarts {
  readonly #pending = new Set<WatchStart>();
  #writes = 0;

  /** Whether any watch needs to be told about writes. */
  get isPending(): boolean {
    return this.#pending.size > 0;
  }

  /** Call at the same time as `watch`. */
  add(): WatchStart {
    const start = new WatchStart(() => this.#pending.delete(start));
    this.#pending.add(start);
    return start;
  }

  /**
   * Notes that a write is being sent. Call the returned function once, when it has ended: with the last revision
   * before its effects, or with Infinity if it has failed.
   */
  noteWrite(): (afterRevision: number) => void {
    const write = ++this.#writes;
    for (const start of this.#pending) start.sent(write);
    return (afterRevision) => {
      for (const start of this.#pending) start.ended(write, afterRevision);
    };
  }
}

/** Finds the start of one watch. */
export class WatchStart {
  readonly #forget: () => void;
  readonly #stopped = Promise.withResolvers<void>();
  /** The numbers of the first and the last write that matter. */
  #first = Number.POSITIVE_INFINITY;
  #last = 0;
  #running = 0;
  /** The lowest revision that a server has reported. Once there is one, further writes do not matter. */
  #revision = Number.POSITIVE_INFINITY;

  constructor(forget: () => void) {
    this.#forget = forget;
  }

  /** Whether any write has been sent since the call of `watch`. */
  get hasWrites(): boolean {
    return this.#last > 0;
  }

  /** Counts a write, unless it must follow a revision that is already known. */
  sent(write: number): void {
    if (Number.isFinite(this.#revision)) return;
    this.#first = Math.min(this.#first, write);
    this.#last = write;
    this.#running += 1;
  }

  ended(write: number, afterRevision: number): void {
    if (write < this.#first || write > this.#last) return;
    this.#running -= 1;
    this.#revision = Math.min(this.#revision, afterRevision);
    if (this.#running === 0 && Number.isFinite(this.#revision)) this.stop();
  }

  /**
   * Call once, with the current revision according to a server. Waits for the writes that may precede it, and
   * resolves with the revision after which the watch starts. Never rejects.
   */
  async decide(currentRevision: number): Promise<number> {
    this.#revision = Math.min(this.#revision, currentRevision);
    if (this.#running > 0) await this.#stopped.promise;
    this.stop();
    return this.#revision;
  }

  /** Stops following the writes. Call it if the watch starts without `decide`, or ends. */
  stop(): void {
    this.#forget();
    this.#stopped.resolve();
  }
}
