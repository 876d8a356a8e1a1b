/**
 * One process's view of its peers: the messages it received, timed by its own clock. Decisions are checked
 * against this view, rather than against global state or the bookkeeping of the code under test.
 */
export class Knowledge {
  readonly #heardMs = new Map<number, number>();
  readonly #low = new Map<number, boolean>();
  #ledSinceMs = 0;
  /**
   * When the process last heard from its leader; undefined while it may campaign without waiting for a
   * timeout.
   */
  leaderHeardMs: number | undefined;

  /** Records that the process became leader. Its earlier information about peers may be stale. */
  leads(nowMs: number): void {
    this.#heardMs.clear();
    this.#low.clear();
    this.#ledSinceMs = nowMs;
    this.leaderHeardMs = undefined;
  }

  /** Records a member's response to this leader. */
  answered(from: number, nowMs: number): void {
    this.#heardMs.set(from, nowMs);
  }

  /** Records whether a member reported low disk space. */
  reportedSpace(from: number, isLow: boolean): void {
    this.#low.set(from, isLow);
  }

  /** Whether a member is low on disk space; undefined before its first report. */
  isLow(id: number): boolean | undefined {
    return this.#low.get(id);
  }

  /**
   * Returns the milliseconds since a member last responded to this leader, or since the election if it never
   * has.
   */
  silentForMs(id: number, nowMs: number): number {
    return nowMs - (this.#heardMs.get(id) ?? this.#ledSinceMs);
  }
}
