import { backupBounds } from "./bounds.js";

/** What a {@link FillWatch} looks at. */
interface Contents {
  readonly keyCount: number;
  readonly continuedHistories: readonly string[];
}

/**
 * Notices that a restore, an import or any other program has filled the store, which outdates the earlier
 * backups long before the next one is due.
 *
 * A store has been filled if its keys have more than doubled, or if it continues a further history, and it has
 * then stopped growing. A growing store therefore causes one additional backup for each doubling at most.
 */
export class FillWatch {
  /** When the latest filling was over, in Unix milliseconds; 0 if there was none. */
  filledMs = 0;
  /** The contents after the latest filling, or at the start. */
  #known: { readonly keys: number; readonly histories: string };
  #peak: { readonly keys: number; readonly histories: string; readonly atMs: number };

  constructor({ keyCount, continuedHistories }: Contents) {
    this.#peak = { keys: keyCount, histories: continuedHistories.join(), atMs: 0 };
    this.#known = this.#peak;
  }

  /** Call it periodically, also on followers. Returns true if it has changed `filledMs`. */
  observe({ keyCount, continuedHistories }: Contents, nowMs: number): boolean {
    const histories = continuedHistories.join();
    if (keyCount > this.#peak.keys || histories !== this.#peak.histories)
      this.#peak = { keys: keyCount, histories, atMs: nowMs };
    const { keys, atMs } = this.#peak;
    const isFilled = keys > 2 * this.#known.keys || histories !== this.#known.histories;
    if (!isFilled || Math.abs(nowMs - atMs) < backupBounds.backupSettleMs) return false;
    this.#known = this.#peak;
    // File names have whole seconds, so a backup that begins now may be dated up to a second earlier.
    this.filledMs = nowMs - 1_000;
    return true;
  }
}
