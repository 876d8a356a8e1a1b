import { dirname, resolve } from "node:path";
import { bounds } from "../../../server/src/bounds.js";
import type {
  Change,
  LeaseImage,
  SetMember,
  StateDelta,
  StateImage,
  StateMeta,
  StateStorage,
} from "../../../server/src/state-machine/index.js";
import type { Steps } from "../../../server/src/state-machine/steps.js";
import { CorruptData } from "../../../server/src/storage/errors.js";
import type { Inode } from "./inode.js";
import { currentDisk, type SimulatedDisk } from "./simulated-disk.js";
import type { StateDatabase } from "./state-database.js";

/** Behaves as the state in SQLite does, on the current process's disk. */
export class SimulatedState implements StateStorage {
  readonly #disk: SimulatedDisk;
  readonly #boot: number;
  readonly #inode: Inode;
  readonly #database: StateDatabase;
  #closed = false;
  #syncing = false;

  static open(file: string): SimulatedState {
    const disk = currentDisk();
    disk.enter();
    const path = resolve(file);
    const inode = openInode(disk, path);
    const database = inode.openState(path);
    if (disk.checkpointsAtOpen && disk.syncs) database.checkpoint();
    const { meta } = database;
    if (database.pending === 0 && meta !== undefined && path.endsWith("/state.db"))
      disk.onStateWrite?.(meta.appliedIndex);
    return new SimulatedState(disk, inode, database);
  }

  private constructor(disk: SimulatedDisk, inode: Inode, database: StateDatabase) {
    this.#disk = disk;
    this.#boot = disk.bootNumber;
    this.#inode = inode;
    this.#database = database;
  }

  meta(): StateMeta | undefined {
    this.#enter();
    return this.#database.meta;
  }

  load(): StateImage | undefined {
    const meta = this.meta();
    if (meta === undefined) return undefined;
    const { quotas, limits, historyId } = this.#database;
    return {
      meta,
      changes: this.#changes(),
      leases: this.#leases(),
      members: this.#members(),
      quotas,
      limits,
      historyId,
    };
  }

  write(delta: StateDelta): void {
    this.#enter();
    this.#disk.write("commit", () => {
      this.#inode.stateChanges();
      this.#database.write(delta);
    });
  }

  /** In as many steps as the real one takes, but with all of its effect in the last. */
  *writing(delta: StateDelta): Steps<void> {
    const rows =
      delta.changes.length + delta.forgotten.length + delta.leases.length + delta.leasesRemoved.length;
    for (let written = bounds.stateStepRowsMax; written < rows; written += bounds.stateStepRowsMax) {
      yield;
      this.#enter();
    }
    this.write(delta);
  }

  get isSyncing(): boolean {
    return this.#syncing;
  }

  /** It has no log of its own. */
  readonly needsRest = false;

  async sync(): Promise<boolean> {
    this.#enter();
    this.#syncing = true;
    const { pending, meta } = this.#database;
    await this.#disk.pass();
    this.#enter();
    this.#syncing = false;
    this.#disk.write("background", (durability) => {
      const durable = this.#database.synced(pending, durability);
      if (durable && meta !== undefined) this.#disk.onStateWrite?.(meta.appliedIndex);
    });
    return true;
  }

  change(seq: number): Change | undefined {
    this.#enter();
    return this.#database.changes.get(seq);
  }

  changesFrom(revision: number, limit: number, seq = 0): Change[] {
    this.#enter();
    const changes: Change[] = [];
    for (const row of this.#database.changes.from(revision)) {
      if (changes.length >= limit) break;
      if (row.seq >= seq) changes.push(row);
    }
    return changes;
  }

  /**
   * The copy reflects one moment during the time it takes: it fully includes everything written before that.
   */
  async backup(file: string): Promise<void> {
    this.#enter();
    const path = resolve(file);
    const disk = this.#disk;
    const target = disk.volume.find(path) ?? disk.volume.create(path);
    await disk.pass();
    this.#enter();
    disk.write("sqlite", (durability) => {
      const { plain } = target;
      plain.truncate(0);
      plain.write(0, this.#database.encode());
      plain.sync(durability);
      disk.volume.syncDirectory(dirname(path), durability);
    });
  }

  close(): void {
    if (this.#closed) return;
    this.#enter();
    this.#closed = true;
    if (this.#disk.syncs) this.#database.checkpoint();
  }

  #enter(): void {
    this.#disk.enter(this.#boot);
    if (this.#closed) throw new TypeError("The database connection is not open");
  }

  *#changes(): Generator<Change> {
    this.#enter();
    yield* this.#database.changes.all();
  }

  *#leases(): Generator<LeaseImage> {
    this.#enter();
    yield* this.#database.leases();
  }

  *#members(): Generator<SetMember> {
    this.#enter();
    yield* this.#database.members;
  }
}

function openInode(disk: SimulatedDisk, path: string): Inode {
  const { volume } = disk;
  const found = volume.find(path);
  if (found !== undefined) return found;
  if (!volume.isDirectory(dirname(path))) {
    throw new TypeError("Cannot open database because the directory does not exist");
  }
  disk.write("sqlite", (durability) => {
    volume.create(path).openState(path);
    // SQLite syncs the directory with the first transaction, since that creates its journal file.
    volume.syncDirectory(dirname(path), durability);
  });
  const created = volume.find(path);
  if (created === undefined) throw new CorruptData(`${path} vanished`);
  return created;
}
