// Finds the deletions below a path that a user may want to undo.
import { type ExportedMetadata, remainingField } from "./backup/exported-key.js";
import { isQueueKey } from "./recipes/message-queues.js";

/** The longest pause between keys that a script deletes one by one, in milliseconds. */
const PAUSE_MS_MAX = 60_000;
/** A key with less time left than this, in milliseconds, has expired. Its lease runs on another clock. */
const EXPIRED_MS = 1_000;

/** The deletion of one key. */
export interface DeletedKey {
  readonly path: string;
  readonly revision: number;
  readonly timeMs?: number | undefined;
  /** The entry that was deleted, if the history still has it. */
  readonly previous?:
    | {
        readonly modRevision: number;
        readonly lease: ExportedMetadata["lease"];
        readonly timeMs?: number | undefined;
        readonly ttlMs?: number | undefined;
      }
    | undefined;
}

/** Keys that were deleted together, or one by one. The revision before `revision` has all of them. */
export interface Deletion {
  readonly revision: number;
  readonly lastRevision: number;
  /** The time of `lastRevision`, if it has one. */
  readonly timeMs: number | undefined;
  readonly keys: number;
  /** The path of the first key. */
  readonly first: string;
}

/** The deletions in a history. */
export interface FoundDeletions {
  readonly latest: Deletion | undefined;
  /** The largest of the others, and the later one on a tie. */
  readonly earlier: Deletion | undefined;
}

/** Groups deleted keys into deletions. Its memory does not grow with the history. */
export class DeletionFinder {
  #found: FoundDeletions = { latest: undefined, earlier: undefined };
  /** Whether each revision of the latest deletion deleted one key, so that another may continue it. */
  #isOneByOne = false;
  /** The revision that is being read, with its first key and its number of keys. */
  #pending: { readonly key: DeletedKey; keys: number } | undefined;

  /** Adds the next key, in the order of revisions. Keys that may have ended with their lease do not count. */
  add(key: DeletedKey): void {
    if (endsByItself(key)) return;
    if (this.#pending?.key.revision !== key.revision) this.#endRevision();
    this.#pending ??= { key, keys: 0 };
    this.#pending.keys += 1;
  }

  /** Returns the result, after the last key was added. */
  finish(): FoundDeletions {
    this.#endRevision();
    return this.#found;
  }

  #endRevision(): void {
    if (this.#pending === undefined) return;
    const { key, keys } = this.#pending;
    const { path, revision, timeMs } = key;
    const { latest, earlier } = this.#found;
    // Consumers delete messages one by one too, and restoring those would repeat their work.
    const isSingle = keys === 1 && !isQueueKey(path);
    if (latest !== undefined && isSingle && this.#isOneByOne && continues(key, latest)) {
      this.#found = { latest: { ...latest, lastRevision: revision, timeMs, keys: latest.keys + 1 }, earlier };
    } else {
      this.#found = {
        latest: { revision, lastRevision: revision, timeMs, keys, first: path },
        earlier: (latest?.keys ?? 0) >= (earlier?.keys ?? 0) ? latest : earlier,
      };
    }
    this.#isOneByOne = isSingle;
    this.#pending = undefined;
  }
}

function endsByItself({ previous, timeMs }: DeletedKey): boolean {
  if (previous === undefined || previous.lease === 0) return false;
  return (remainingField(previous, timeMs ?? 0).remainingMs ?? 0) < EXPIRED_MS;
}

/** Whether a key went soon after a deletion, and already had its last value when that began. */
function continues({ revision, timeMs, previous }: DeletedKey, deletion: Deletion): boolean {
  if (previous === undefined || previous.modRevision >= deletion.revision) return false;
  if (timeMs === undefined || deletion.timeMs === undefined) return revision === deletion.lastRevision + 1;
  return timeMs - deletion.timeMs <= PAUSE_MS_MAX;
}
