/** Number of samples taken per history retention period. */
const SAMPLES = 64;

/**
 * Samples the current revision over time, on the monotonic clock, since this node became leader.
 *
 * Invariant: a revision reported as older than the retention period really is that old. A new leader starts
 * without samples, so a leader change can extend retention but never shorten it.
 */
export class HistoryAges {
  readonly #keptMs: number;
  #samples: { readonly atMs: number; readonly revision: number }[] = [];

  /** `keptMs`: how long history is kept. */
  constructor(keptMs: number) {
    this.#keptMs = keptMs;
  }

  /** Records the current revision. */
  record(nowMs: number, revision: number): void {
    const last = this.#samples[this.#samples.length - 1];
    if (last !== undefined && nowMs - last.atMs < this.#keptMs / SAMPLES) return;
    this.#samples.push({ atMs: nowMs, revision });
  }

  /** Returns the newest revision known to be at least `keptMs` old, or 0 if there is none. */
  oldRevision(nowMs: number): number {
    const isOld = ({ atMs }: { readonly atMs: number }): boolean => nowMs - atMs >= this.#keptMs;
    let revision = 0;
    let count = 0;
    for (const sample of this.#samples) {
      if (!isOld(sample)) break;
      revision = sample.revision;
      count++;
    }
    // Keep the newest sample that is old enough, since it remains the result until the next sample ages.
    if (count > 1) this.#samples = this.#samples.slice(count - 1);
    return revision;
  }

  /** Drops all samples. Called when the leader or term changes. */
  clear(): void {
    this.#samples = [];
  }
}
