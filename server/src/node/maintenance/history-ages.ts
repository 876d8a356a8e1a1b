/** How many samples are taken in the time for which history is kept. */
const SAMPLES = 64;

/**
 * Which revision was current when, by the leader's monotonic clock, since this node began to lead.
 *
 * Invariant: a revision that is reported as old enough had been reached at least that long ago. A new leader
 * knows nothing yet, so a change of leader makes history live longer, never shorter.
 */
export class HistoryAges {
  readonly #keptMs: number;
  #samples: { readonly atMs: number; readonly revision: number }[] = [];

  /** `keptMs`: how long history is kept. */
  constructor(keptMs: number) {
    this.#keptMs = keptMs;
  }

  /** The revision that is current now. */
  note(nowMs: number, revision: number): void {
    const last = this.#samples[this.#samples.length - 1];
    if (last !== undefined && nowMs - last.atMs < this.#keptMs / SAMPLES) return;
    this.#samples.push({ atMs: nowMs, revision });
  }

  /** The newest revision known to have been reached at least `keptMs` ago; 0 when there is none. */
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

  /** Leader or term changed: drops all samples. */
  clear(): void {
    this.#samples = [];
  }
}
