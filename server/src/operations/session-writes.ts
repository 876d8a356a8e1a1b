interface Writes {
  begun: number;
  ended: number;
  /** Reads, each with the number of writes that began before it. */
  readonly waiting: { readonly after: number; readonly read: () => void }[];
}

/**
 * Tracks each session's in-flight writes on this node. A read-only transaction bypasses the log, so it waits
 * here in order to see its session's earlier writes.
 */
export class SessionWrites {
  readonly #sessions = new Map<number, Writes>();

  has(sessionId: number): boolean {
    return this.#sessions.has(sessionId);
  }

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

  /**
   * Calls `read` once the session's count of completed writes reaches its current count of started writes.
   */
  after(sessionId: number, read: () => void): void {
    const writes = this.#sessions.get(sessionId);
    if (writes === undefined) read();
    else writes.waiting.push({ after: writes.begun, read });
  }
}
