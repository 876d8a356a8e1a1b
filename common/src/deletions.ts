// Finds the deletions below a path that a user may want to undo.

import type { ExportedMetadata } from "./backup/exported-key.ts";
import { commonPath } from "./key-paths.ts";
import { isQueueKey } from "./recipes/message-queues.ts";

/** The longest pause between the deletes of one script, in milliseconds. */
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

/** Keys that were deleted together, or in quick succession. The revision before `revision` has all of them. */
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

/** The keys that one revision deleted. */
interface Step {
  readonly first: DeletedKey;
  keys: number;
  /** The deepest path that contains them all. */
  root: string;
  /** The revision at which the last of them was written; infinite if the history does not say. */
  written: number;
}

/** Groups deleted keys into deletions. Its memory does not grow with the history. */
export class DeletionFinder {
  #found: FoundDeletions = { latest: undefined, earlier: undefined };
  /** The revision that is being read. */
  #step: Step | undefined;

  /** Adds the next key, in the order of revisions. Keys that may have ended with their lease do not count. */
  add(key: DeletedKey): void {
    if (endsByItself(key)) return;
    if (this.#step?.first.revision !== key.revision) this.#endStep();
    this.#step ??= { first: key, keys: 0, root: key.path, written: 0 };
    const step = this.#step;
    step.keys += 1;
    step.root = commonPath(step.root, key.path);
    step.written = Math.max(step.written, key.previous?.modRevision ?? Number.POSITIVE_INFINITY);
  }

  /** Returns the result, after the last key was added. */
  finish(): FoundDeletions {
    this.#endStep();
    return this.#found;
  }

  #endStep(): void {
    const step = this.#step;
    this.#step = undefined;
    // The keys of a single message are deleted when a consumer has finished with it.
    if (step === undefined || isQueueKey(step.root)) return;
    const { keys } = step;
    const { path, revision, timeMs } = step.first;
    const { latest, earlier } = this.#found;
    if (latest !== undefined && continues(step, latest)) {
      this.#found = {
        latest: { ...latest, lastRevision: revision, timeMs, keys: latest.keys + keys },
        earlier,
      };
    } else {
      this.#found = {
        latest: { revision, lastRevision: revision, timeMs, keys, first: path },
        earlier: (latest?.keys ?? 0) >= (earlier?.keys ?? 0) ? latest : earlier,
      };
    }
  }
}

function endsByItself({ previous, timeMs }: DeletedKey): boolean {
  if (previous === undefined || previous.lease === 0) return false;
  const ageMs = Math.max(0, (timeMs ?? 0) - (previous.timeMs ?? timeMs ?? 0));
  return (previous.ttlMs ?? 0) - ageMs < EXPIRED_MS;
}

/** Whether keys went soon after a deletion, and already had their last values when that began. */
function continues({ first: { revision, timeMs }, keys, written }: Step, deletion: Deletion): boolean {
  if (written >= deletion.revision) return false;
  // Whoever deletes a directory after a small part of it has made two decisions. Undoing the second must not
  // bring back, for example, a key that was revoked on purpose.
  if (keys > deletion.keys) return false;
  if (timeMs === undefined || deletion.timeMs === undefined) return revision === deletion.lastRevision + 1;
  return timeMs - deletion.timeMs <= PAUSE_MS_MAX;
}
