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
   * Checks every change and value, in the background. Resolves with the bytes of the changes without their
   * large values.
   */
  verify(): Promise<number>;

  /**
   * Up to `limit` changes from `revision` on, in order and without `previous`, and none before `seq`. The
   * last revision may have more, also if they are fewer: it may be that of a write under way.
   */
  changesFrom(revision: number, limit: number, seq?: number): Change[];

  /**
   * Copies the state into a new file, in the background, and resolves with the numbers of the copy. It
   * includes at least what was written before the call.
   */
  backup(file: string): Promise<StateMeta | undefined>;

  /** Ends its use, with every delta that was handed over completely durable. */
  close(): void;
}
