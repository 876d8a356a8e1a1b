interface Writes {
  begun: number;
  ended: number;
  /** Reads, each with the number of writes that began before it. */
  readonly waiting: { readonly after: number; readonly read: () => void }[];
}

/**
 * The writes of each session that are in flight at this node. A read-only transaction does not enter the log
 * behind them, so it waits here to see what its session sent before it.
 */
export class SessionWrites {
  readonly #sessions = new Map<number, Writes>();

  begin(sessionId: number): void {
    const writes = this.#sessions.get(sessionId);
    if (writes === undefined) this.#sessions.set(sessionId, { begun: 1, ended: 0, waiting: [] });
    else writes.begun += 1;
  }

  end(sessionId: number): void {
    const writes = this.#sessions.get(sessionId);
    if (writes === undefined) return;
    writes.ended += 1;
    if (writes.ended === writes.begun) this.#sessions.delete(sessionId);
    const { waiting } = writes;
    while (waiting[0] !== undefined && waiting[0].after <= writes.ended) waiting.shift()?.read();
  }

  /** Calls `read` once as many writes of the session have ended as have begun by now. */
  after(sessionId: number, read: () => void): void {
    const writes = this.#sessions.get(sessionId);
    if (writes === undefined) read();
    else writes.waiting.push({ after: writes.begun, read });
  }
}
