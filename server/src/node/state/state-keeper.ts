import { renameSync, rmSync } from "node:fs";
import { bounds } from "../../bounds.js";
import {
  type Change,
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
import { syncDirectory } from "../../storage/durable-file.js";
import { CorruptData } from "../../storage/errors.js";
import type { NodeStorage } from "../../storage/node-storage.js";
import { Durations } from "../durations.js";
import { nextTurn } from "../next-turn.js";
import type { WatchedHeap } from "../node-options.js";
import { during } from "../turn-shares.js";
import { ChangeCache } from "./change-cache.js";
import { StateFlusher } from "./state-flusher.js";

/**
 * Bytes of memory that must be free for each byte of a received file except for its large values, to build
 * its state beside the current one: small keys take three, and the rest is left for the node's work.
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
  readonly storage: Pick<NodeStorage, "openState" | "upgradeState">;
  /** Undefined when memory is not watched. */
  readonly heap?: Pick<WatchedHeap, "freeBytes" | "collect"> | undefined;
  /** Called when data on the disk cannot be read or written; a reader gets the error as well. */
  readonly onDamage: (error: unknown) => void;
  /** Called when a write has ended, so that more can be applied. */
  readonly onIdle?: () => void;
  /** Gets messages about long work at the start. */
  readonly report?: (message: string) => void;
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
  #flusher: StateFlusher;
  readonly #onIdle: () => void;
  #cache = new ChangeCache(bounds.valueCacheBytesMax);

  constructor({ directory, storage, heap, onDamage, onIdle, report }: StateKeeperParts) {
    this.#heap = heap;
    this.#directory = directory;
    this.#storage = storage;
    this.#onDamage = onDamage;
    this.#onIdle = onIdle ?? (() => undefined);
    for (const file of [directory.incomingFile, directory.outgoingFile]) removeDatabase(file);
    storage.upgradeState?.(directory, report ?? (() => undefined));
    this.#store = storage.openState(directory.stateFile);
    try {
      this.#current = this.#load();
    } catch (error) {
      this.#store.close();
      throw error;
    }
    this.#flusher = this.#newFlusher();
  }

  #newFlusher(): StateFlusher {
    return new StateFlusher({
      store: this.#store,
      machine: () => this.#current,
      writes: this.writes,
      onIdle: this.#onIdle,
      onFailure: this.#onDamage,
    });
  }

  #load(): StateMachine {
    const image = this.#store.load();
    return image === undefined ? new StateMachine(this) : StateMachine.restore(image, this);
  }

  get machine(): StateMachine {
    return this.#current;
  }

  /** Updates the copy on disk. A snapshot replaces it, as it does the machine. */
  get flusher(): Pick<
    StateFlusher,
    "durableIndex" | "isBehind" | "requestSync" | "separateValues" | "flushIfDue"
  > {
    return this.#flusher;
  }

  get inlineValueBytesMax(): number | undefined {
    return this.#store.inlineValueBytesMax;
  }

  get changeLogBytesMax(): number | undefined {
    return this.#store.changeLogBytesMax;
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

  /** The state machine asks only for changes that it retains, so a missing one is damage. */
  change(seq: number): Change {
    return this.#cache.get(seq, () =>
      this.#stored(() => {
        const change = this.#store.change(seq);
        if (change !== undefined) return change;
        throw new CorruptData(`${this.#directory.stateFile}: change ${seq} is missing`);
      }),
    );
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
   * Copies the state into a file without free pages, in the background, and resolves with the numbers of the
   * copy. It may include changes made after the call.
   */
  async copyTo(file: string): Promise<StateMeta> {
    removeDatabase(file);
    await this.#flusher.flushed();
    const meta = await this.#store.backup(file).catch((error: unknown) => {
      if (error instanceof CorruptData) this.#onDamage(error);
      throw error;
    });
    if (meta === undefined) throw new Error(`${file} holds no state`);
    return meta;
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
      const indexBytes = await store.verify();
      const fits = this.#heap === undefined || MEMORY_PER_FILE_BYTE * indexBytes < this.#heap.freeBytes;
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
    } finally {
      store.close();
    }
  }

  /** Replaces the copy on disk with a received one, and the state machine with the one read from it. */
  install(file: string, received: ReceivedState): void {
    this.#flusher.abandon();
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
    this.#cache = new ChangeCache(bounds.valueCacheBytesMax);
    this.#current = verified;
    this.#flusher = this.#newFlusher();
  }

  close(): void {
    this.#flusher.stop();
    this.#store.close();
  }
}

/** Reads the leases of an image without keeping them: the storage throws for a damaged one. */
function* readingRecords({ leases }: StateImage): Steps<undefined> {
  const budget = new StepBudget(bounds.snapshotVerifiedChangesMax);
  for (const _ of leases) if (budget.ends(1)) yield;
  return undefined;
}

/** Removes a SQLite file and SQLite's files beside it. */
export function removeDatabase(file: string): void {
  freeingInBackground([file], () => {
    for (const suffix of ["", "-wal", "-shm", "-journal"]) rmSync(file + suffix, { force: true });
  });
}
