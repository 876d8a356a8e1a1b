/**
 * Longest gap between two calls of `observe`, in milliseconds. After a longer one the process had stalled,
 * and what happened in between is unknown. More than a tick at the slowest heartbeat that can be set.
 */
const GAP_MS_MAX = 5_000;

/** Tracks how long each member has continuously met a condition. */
export class SteadyMembers {
  readonly #sinceMs = new Map<number, number>();
  #polledAtMs = 0;

  /** Records the members that meet the condition now. Call it regularly; `nowMs` is monotonic. */
  observe(nowMs: number, ids: readonly number[]): void {
    if (nowMs - this.#polledAtMs > GAP_MS_MAX) this.clear();
    this.#polledAtMs = nowMs;
    for (const id of this.#sinceMs.keys()) if (!ids.includes(id)) this.#sinceMs.delete(id);
    for (const id of ids) if (!this.#sinceMs.has(id)) this.#sinceMs.set(id, nowMs);
  }

  /** Whether the member met the condition at the last observation. */
  has(id: number): boolean {
    return this.#sinceMs.has(id);
  }

  /** Milliseconds for which the member has met the condition; 0 if it does not. */
  forMs(id: number): number {
    return this.#polledAtMs - (this.#sinceMs.get(id) ?? this.#polledAtMs);
  }

  /** A member that has met the condition for `atLeastMs`; undefined if there is none. */
  find(atLeastMs: number): number | undefined {
    return [...this.#sinceMs.keys()].find((id) => this.forMs(id) >= atLeastMs);
  }

  /** Resets all durations. */
  clear(): void {
    this.#sinceMs.clear();
  }
}
