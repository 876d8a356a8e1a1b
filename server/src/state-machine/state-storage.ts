import type { Change, HistoryReader } from "./keys/entry.js";
import type { StateDelta, StateImage, StateMeta } from "./state-image.js";
import type { Steps } from "./steps.js";

/**
 * The copy of the state that outlives the process. Declared here, implemented by the storage.
 *
 * Invariant: only what was written is ever returned.
 */
export interface StateStorage extends HistoryReader {
  /** The numbers of the state; undefined when nothing was written yet. */
  meta(): StateMeta | undefined;

  /**
   * The whole state; undefined when nothing was written yet. It may be read lazily, and nothing may be
   * written meanwhile.
   */
  load(): StateImage | undefined;

  /**
   * Writes a delta and its applied index, in steps, and all of it or nothing. Between them the state may be
   * read, synced and copied, but nothing else may be written; what is read may be of the delta already. It
   * survives the end of the process, but until a later `sync` has ended, a power failure may undo it and
   * everything written after it.
   */
  writing(delta: StateDelta): Steps<void>;

  /** Whether a sync is under way. */
  readonly isSyncing: boolean;

  /** Whether nothing should be written before the present sync has ended. */
  readonly needsRest: boolean;

  /**
   * Makes durable what was written, in the background; to be called only while no other sync is under way.
   * Resolves with whether everything written before the call is durable; if not, a later sync makes it so.
   */
  sync(): Promise<boolean>;

  /**
   * Up to `limit` changes from `revision` on, in order and without `previous`, and none before `seq`. The
   * last revision may have more, also if they are fewer: it may be that of a write under way.
   */
  changesFrom(revision: number, limit: number, seq?: number): Change[];

  /** Copies the state into `file`, in the background; the copy includes all that is written meanwhile. */
  backup(file: string): Promise<void>;

  /** Ends its use, with everything written durable. */
  close(): void;
}
