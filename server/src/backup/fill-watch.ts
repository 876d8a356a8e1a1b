import { backupBounds } from "./bounds.ts";

/** What a {@link FillWatch} looks at. */
interface Contents {
  readonly keyCount: number;
  readonly continuedHistories: readonly string[];
}

/**
 * Notices that a restore, an import or any other program has filled the store, which outdates the earlier
 * backups long before the next one is due.
 *
 * A store has been filled if its keys have more than doubled, and it has then stopped growing. Applications may
 * add keys for ever, so the wait for that is limited. A further history marks the end of a restore.
 */
export class FillWatch {
  /** When the latest filling was over, in Unix milliseconds; 0 if there was none. */
  filledMs = 0;
  /** The number of keys after the latest filling, at the start, or in a backup of the emptied store. */
  #knownKeys: number;
  #histories: string;
  #peak: { readonly keys: number; readonly atMs: number };
  /** Whether the store has grown without a pause since it was filled. */
  #isFilling = false;
  /** When a filling counts as over although the store still grows. */
  #latestMs: number | undefined;

  constructor({ keyCount, continuedHistories }: Contents) {
    this.#knownKeys = keyCount;
    this.#histories = continuedHistories.join();
    this.#peak = { keys: keyCount, atMs: 0 };
  }

  /**
   * Call it when a backup begins. If the store has been emptied, the import that undoes this must count as a
   * filling. A smaller loss is ignored, or else keys that come and go would use up the backups that are kept.
   */
  backingUp({ keyCount }: Contents, nowMs: number): void {
    if (!this.#isEmptied(keyCount)) return;
    this.#knownKeys = keyCount;
    this.#peak = { keys: keyCount, atMs: nowMs };
  }

  /** Call it periodically, also on followers. Returns true if it has changed `filledMs`. */
  observe({ keyCount, continuedHistories }: Contents, nowMs: number): boolean {
    const { backupSettleMs, backupSettleMsMax } = backupBounds;
    const histories = continuedHistories.join();
    const isRestored = histories !== this.#histories;
    this.#histories = histories;
    if (keyCount > this.#peak.keys || isRestored) this.#peak = { keys: keyCount, atMs: nowMs };
    if (isRestored) this.#latestMs = nowMs + backupSettleMs;
    else if (keyCount > 2 * this.#knownKeys) this.#latestMs ??= nowMs + backupSettleMsMax;
    this.#isFilling ||= this.#latestMs !== undefined;
    if (!this.#isFilling) return false;
    const hasSettled = Math.abs(nowMs - this.#peak.atMs) >= backupSettleMs;
    if (!hasSettled && nowMs < (this.#latestMs ?? Number.POSITIVE_INFINITY)) return false;
    this.#isFilling = !hasSettled;
    this.#latestMs = undefined;
    this.#knownKeys = this.#peak.keys;
    // The keys have gone again, like a queue's batch. A backup now would make the next batch count too.
    if (this.#isEmptied(keyCount)) return false;
    // File names have whole seconds, so a backup that begins now may be dated up to a second earlier.
    this.filledMs = nowMs - 1_000;
    return true;
  }

  #isEmptied(keyCount: number): boolean {
    return keyCount * backupBounds.backupEmptiedFactor < this.#knownKeys;
  }
}
