import type { Change, HistoryReader } from "./keys/entry.js";
import type { Key } from "./keys/key.js";
import type { StateDelta, StateImage, StateMeta } from "./state-image.js";
import type { Steps } from "./steps.js";

/**
 * The copy of the state that outlives the process. Declared here, implemented by the storage.
 *
 * Invariant: only what was written is ever returned.
 */
export interface StateStorage extends HistoryReader {
  /** The size that a copy would have, if that is known. */
  readonly copyBytes?: number;

  /** The state's metadata; undefined if nothing was written yet. */
  meta(): StateMeta | undefined;

  /**
   * The state, with or without its large values; undefined when nothing was written yet. It may be read
   * lazily, and nothing may be written meanwhile.
   */
  load(): StateImage | undefined;

  /**
   * Hands over a delta and its applied index in steps, between which the state may only be read and copied.
   * The promise resolves when all of it is written; if it is rejected, nothing of it or of any later delta
   * is. Until a later `sync` has ended, a power failure may undo it and everything written after it.
   */
  writing(delta: StateDelta): Steps<Promise<void>>;

  /**
   * Makes durable what was written, in the background. Resolves with whether everything written before the
   * call is durable; if not, a later sync makes it so.
   */
  sync(): Promise<boolean>;

  /** Does a bounded amount of background work: looks for damage, and returns free space. */
  maintain(): Promise<void>;

  /** Switches to the format in which `load` need not read large values. Older versions cannot open it. */
  separateValues(): Promise<void>;

  /**
   * Checks every table, in the background. Resolves with the bytes of the changes without their
   * large values.
   */
  verify(): Promise<number>;

  /**
   * Up to `limit` changes from `revision` on, in order and without `previous`, and none before `seq`. The
   * last revision may have more, also if they are fewer: it may be that of a write under way. Changes
   * of keys that `needsValue` rejects may have an empty value.
   */
  changesFrom(revision: number, limit: number, seq?: number, needsValue?: (key: Key) => boolean): Change[];

  /**
   * Copies the state into a new file in the background, and resolves with the copy's metadata. The copy
   * includes at least what was written before the call. It fails as soon as less than `reserveBytes` would
   * stay free on the disk.
   */
  backup(file: string, reserveBytes?: number): Promise<StateMeta | undefined>;

  /** Finishes the deltas that were handed over, and ends all background work. Reads remain possible. */
  stopWriting(): Promise<void>;

  /**
   * Closes this storage, moves a durable file into its place, and opens that. A crash leaves one state or the
   * other. `stopWriting` must have resolved; this step is synchronous, so that no read finds the storage
   * closed.
   */
  replaceWith(file: string): StateStorage;

  /**
   * Ends its use. Resolves when every delta that was handed over completely is durable. A storage that was
   * only read has released its file by the time this returns.
   */
  close(): Promise<void>;
}
