import { renameSync, rmSync, statSync } from "node:fs";
import { bounds } from "../../bounds.js";
import {
  type Change,
  type ChangeLog,
  type HistoryReader,
  type Key,
  type StateImage,
  StateMachine,
  type StateMeta,
  type StateStorage,
  StepBudget,
  type Steps,
} from "../../state-machine/index.js";
import { freeingInBackground } from "../../storage/background-freeing.js";
import type { DataDirectory } from "../../storage/data-directory.js";
import { checkRoom } from "../../storage/disk-room.js";
import { syncDirectory } from "../../storage/durable-file.js";
import type { NodeStorage } from "../../storage/node-storage.js";
import { Durations } from "../durations.js";
import { nextTurn } from "../next-turn.js";
import type { WatchedHeap } from "../node-options.js";
import { during } from "../turn-shares.js";

/**
 * Bytes of memory that must be free for each byte of a received file, to build its state beside the current
 * one: small keys take three, and the rest is left for the node's work.
 */
const MEMORY_PER_FILE_BYTE = 5;

/** The state in a received file. */
export interface ReceivedState {
  readonly meta: StateMeta;
  /** "" for none. */
  readonly historyId: string;
  /** Undefined if there was no memory to build it beside the current state. */
  readonly machine: StateMachine | undefined;
}

/** What keeping the state needs. */
export interface StateKeeperParts {
  readonly directory: DataDirectory;
  readonly storage: Pick<NodeStorage, "openState">;
  /** Undefined when memory is not watched. */
  readonly heap?: Pick<WatchedHeap, "freeBytes" | "collect"> | undefined;
  /** Called when data on the disk cannot be read; the reader gets the error as well. */
  readonly onDamage: (error: unknown) => void;
}

/** A write of the state, in steps, and what is on disk after it. */
interface Write {
  readonly steps: Steps<void>;
  readonly changeLog: ChangeLog;
  readonly lastSeq: number;
  readonly appliedIndex: number;
  tookMs: number;
}

/**
 * The state machine and its copy on disk. The copy is updated lazily, in batches, each with its applied
 * index; the log reaches back to that index, so entries that are not in the copy yet are applied again after
 * a restart.
 */
export class StateKeeper implements HistoryReader {
  /** How long each write of the copy on disk took. */
  readonly writes = new Durations();
  readonly #directory: DataDirectory;
  readonly #storage: Pick<NodeStorage, "openState">;
  readonly #heap: StateKeeperParts["heap"];
  readonly #onDamage: (error: unknown) => void;
  #store: StateStorage;
  #current: StateMachine;
  #written: number;
  #durable: number;
  #isClosed = false;
  /** The write of the state that is under way. */
  #write: Write | undefined;
  /** Why the copy on disk can no longer be updated. */
  #failure: { readonly error: unknown } | undefined;

  constructor({ directory, storage, heap, onDamage }: StateKeeperParts) {
    this.#heap = heap;
    this.#directory = directory;
    this.#storage = storage;
    this.#onDamage = onDamage;
    for (const file of [directory.incomingFile, directory.outgoingFile]) removeDatabase(file);
    this.#store = storage.openState(directory.stateFile);
    this.#current = this.#load();
    this.#written = this.#current.appliedIndex;
    this.#durable = this.#written;
  }

  #load(): StateMachine {
    const image = this.#store.load();
    return image === undefined ? new StateMachine(this) : StateMachine.restore(image, this);
  }

  get machine(): StateMachine {
    return this.#current;
  }

  /**
   * The index up to which the copy on disk survives a crash of the machine: the log is needed from there on.
   */
  get durableIndex(): number {
    return this.#durable;
  }

  get appliedIndex(): number {
    return this.#current.appliedIndex;
  }

  get historyId(): string {
    return this.#current.historyId;
  }

  get isWhole(): boolean {
    return this.#current.isWhole;
  }

  get revision(): number {
    return this.#current.revision;
  }

  get compactedRevision(): number {
    return this.#current.compactedRevision;
  }

  change(seq: number): Change | undefined {
    return this.#stored(() => this.#store.change(seq));
  }

  #stored<Found>(read: () => Found): Found {
    try {
      return read();
    } catch (error) {
      this.#onDamage(error);
      throw error;
    }
  }

  changesFrom(revision: number, limit: number, seq: number): readonly Change[] {
    const { changeLog } = this.#current;
    if (revision < changeLog.firstRevision) {
      const stored = this.#stored(() => this.#store.changesFrom(revision, limit, seq));
      if (stored.length > 0) return stored;
    }
    return changeLog.from(Math.max(revision, changeLog.firstRevision), limit, seq);
  }

  previousOf(key: Key, revision: number): Change["previous"] {
    return this.#current.previousOf(key, revision);
  }

  /**
   * Writes the changes since the last flush, in one transaction, and a large one in steps: while one is under
   * way, this does nothing. Once that has failed, every later flush fails, too: those changes have left the
   * state machine's delta without reaching the disk, so nothing may be written after them, even if the first
   * error was caught.
   */
  flush(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
    if (this.#write !== undefined || this.#written === this.#current.appliedIndex) return;
    const { changeLog, lastSeq, appliedIndex } = this.#current;
    const steps = this.#store.writing(this.#current.takeDelta());
    this.#write = { steps, changeLog, lastSeq, appliedIndex, tookMs: 0 };
    this.#writeOn(this.#write);
  }

  /** Takes the next step of a write, and leaves the others to later turns. */
  #writeOn(write: Write): void {
    // A snapshot may have replaced the file, or the node have stopped.
    if (this.#write !== write) return;
    const beganMs = performance.now();
    let isDone: boolean | undefined;
    try {
      isDone = during("state", () => write.steps.next().done);
    } catch (error) {
      this.#write = undefined;
      this.#failure = { error };
      throw error;
    }
    write.tookMs += performance.now() - beganMs;
    if (isDone === true) this.#finished(write);
    else setImmediate(() => this.#writeLater(write));
  }

  /** Nobody is there to catch an error: the next flush throws it. */
  #writeLater(write: Write): void {
    try {
      this.#writeOn(write);
    } catch (error) {
      this.#failure ??= { error };
    }
  }

  #finished({ changeLog, lastSeq, appliedIndex, tookMs }: Write): void {
    this.#write = undefined;
    this.writes.add(tookMs);
    this.#written = appliedIndex;
    changeLog.trim(lastSeq);
  }

  /**
   * Makes what was flushed durable in the background, unless a sync is under way already. The durable index
   * advances when the sync has ended; if it fails, the next flush throws its error.
   */
  async sync(): Promise<void> {
    if (this.#durable === this.#written || this.#store.isSyncing) return;
    const store = this.#store;
    const written = this.#written;
    try {
      const complete = await store.sync();
      if (complete && store === this.#store) this.#durable = written;
    } catch (error) {
      if (store === this.#store) this.#failure ??= { error };
    }
  }

  /**
   * Whether so much has changed since the last flush that the next one should not wait for its interval.
   * During a sync more may pile up, since writes made then keep SQLite's write-ahead log from starting over.
   */
  get flushDue(): boolean {
    if (this.#write !== undefined || this.rests) return false;
    const changesMax = this.#store.isSyncing ? bounds.unflushedChangesMax : bounds.flushChangesMax;
    return this.#current.deltaSize >= changesMax;
  }

  /**
   * Whether so much has changed during a write that nothing more should be applied before it has ended: else
   * the next write would be larger, and take longer, than this one.
   */
  get isBehind(): boolean {
    return this.#write !== undefined && this.#current.deltaSize >= bounds.unwrittenChangesMax;
  }

  /** Whether the copy on disk is better left alone until the sync under way has ended. */
  get rests(): boolean {
    return this.#store.needsRest && this.#current.deltaSize < bounds.restingChangesMax;
  }

  /**
   * Copies the state on disk into a file, in the background. The copy may include changes made after the
   * call.
   */
  async copyTo(file: string): Promise<void> {
    removeDatabase(file);
    checkRoom(this.#directory.path, "a copy of the state", statSync(this.#directory.stateFile).size);
    // Entries are applied and written in steps. What is applied meanwhile is not waited for: under load, that
    // might never end.
    const { appliedIndex } = this.#current;
    while (this.#written < appliedIndex && !this.#isClosed) {
      if (this.isWhole) this.flush();
      if (this.#written < appliedIndex) await nextTurn();
    }
    await this.#store.backup(file);
  }

  /**
   * Reads and verifies the state in a received file, in steps: a large one takes seconds, and a node that was
   * blocked for so long would seem dead to its peers, and could not vote. If memory does not hold that state
   * beside the current one, its records are only read, and `install` builds it and checks its hash.
   * @throws Error when the file does not hold a state, or a damaged one.
   */
  async verify(file: string): Promise<ReceivedState> {
    const store = this.#storage.openState(file);
    try {
      const image = store.load();
      if (image === undefined) throw new Error(`${file} holds no state`);
      const fits =
        this.#heap === undefined || MEMORY_PER_FILE_BYTE * statSync(file).size < this.#heap.freeBytes;
      const steps: Steps<StateMachine | undefined> = fits
        ? StateMachine.restoring(image, this, bounds.snapshotVerifiedChangesMax)
        : readingRecords(image);
      for (;;) {
        const step = during("snapshots", () => steps.next());
        if (step.done) return { meta: image.meta, historyId: image.historyId ?? "", machine: step.value };
        await nextTurn();
      }
    } finally {
      store.close();
    }
  }

  /**
   * Drops the current state from memory, then builds the one in a file. That blocks the node as long as a
   * start does. If it throws, the node must stop; its copy on disk is unchanged.
   */
  #loadInstead(file: string): StateMachine {
    this.#current = new StateMachine(this);
    this.#heap?.collect();
    const store = this.#storage.openState(file);
    try {
      const image = store.load();
      if (image === undefined) throw new Error(`${file} holds no state`);
      return StateMachine.restore(image, this);
    } catch (error) {
      this.#failure = { error };
      throw error;
    } finally {
      store.close();
    }
  }

  /** The numbers of the state in a file that is not open elsewhere. */
  metaOf(file: string): StateMeta {
    const store = this.#storage.openState(file);
    try {
      const meta = store.meta();
      if (meta === undefined) throw new Error(`${file} holds no state`);
      return meta;
    } finally {
      store.close();
    }
  }

  /** Replaces the copy on disk with a received one, and the state machine with the one read from it. */
  install(file: string, received: ReceivedState): void {
    this.#write = undefined;
    const verified = received.machine ?? this.#loadInstead(file);
    const { stateFile, path } = this.#directory;
    freeingInBackground([stateFile, `${stateFile}-wal`], () => {
      this.#store.close();
      // The old file, once closed, is complete without these; left behind, they would be taken for the new
      // file's. The rename replaces the file itself atomically, so there is always a state.
      for (const suffix of ["-wal", "-shm"]) rmSync(stateFile + suffix, { force: true });
      renameSync(file, stateFile);
    });
    syncDirectory(path);
    this.#store = this.#storage.openState(stateFile);
    this.#current = verified;
    this.#written = this.#current.appliedIndex;
    this.#durable = this.#written;
  }

  close(): void {
    this.#isClosed = true;
    // An entry that is applied in part is not flushed: the log still has it.
    while (this.#write !== undefined && this.#failure === undefined) this.#writeOn(this.#write);
    if (this.#failure === undefined && this.isWhole) {
      this.flush();
      while (this.#write !== undefined) this.#writeOn(this.#write);
    }
    this.#store.close();
  }
}

/** Reads the changes and leases of an image without keeping them: the storage throws for a damaged one. */
function* readingRecords({ changes, leases }: StateImage): Steps<undefined> {
  const budget = new StepBudget(bounds.snapshotVerifiedChangesMax);
  for (const { entry } of changes) if (budget.ends(1 + ((entry?.value.length ?? 0) >>> 10))) yield;
  for (const _ of leases) if (budget.ends(1)) yield;
  return undefined;
}

/** Removes a SQLite file and SQLite's files beside it. */
export function removeDatabase(file: string): void {
  freeingInBackground([file], () => {
    for (const suffix of ["", "-wal", "-shm", "-journal"]) rmSync(file + suffix, { force: true });
  });
}
