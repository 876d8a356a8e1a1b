import { dirname, resolve } from "node:path";
import type { HardState, LogEntry, LogPosition } from "../../../server/src/raft/index.ts";
import {
  type CrashPoint,
  DiskFailure,
  type DiskFaults,
  type Durability,
  FaultSource,
  SimulatedCrash,
} from "./disk-faults.ts";
import type { Inode } from "./inode.ts";
import { type LogContents, readLog } from "./log-contents.ts";
import { type LogObserver, LogTap } from "./log-tap.ts";
import type { OpenFile } from "./open-file.ts";
import { Volume } from "./volume.ts";

/**
 * Kinds of writes:
 * - `sqlite`: a transaction that is synced immediately.
 * - `commit`: a transaction that is synced later.
 * - `background`: the non-blocking sync of such transactions.
 * - `sync`, `backgroundSync`: an fsync, on the main thread or another one.
 * - `file`: a write to the page cache.
 * - `names`: a change to directory entries. It needs no space, cannot fail, and is not durable by itself.
 */
export type WriteKind = "sqlite" | "commit" | "background" | "sync" | "backgroundSync" | "file" | "names";

const sqliteWrites: ReadonlySet<WriteKind> = new Set(["sqlite", "commit", "background"]);
const syncing: ReadonlySet<WriteKind> = new Set(["sqlite", "background", "sync", "backgroundSync"]);

/** The kind of crash: a process crash preserves the page cache, and a power failure does not. */
export interface Crash {
  readonly power: boolean;
}

/** The data lost in a crash. */
export interface CrashLoss {
  readonly stateWrites: number;
  /** Number of lost file creations, removals and renames. */
  readonly nameOperations: number;
}

/** The part of the disk to damage. */
export type Decay =
  | { readonly kind: "state" }
  /** Flips bits in one byte. */
  | { readonly kind: "bits"; readonly path: string; readonly offset: number; readonly bits: number }
  /** Zeroes a sector. */
  | { readonly kind: "sector"; readonly path: string; readonly offset: number }
  /** A file is truncated. */
  | { readonly kind: "end"; readonly path: string; readonly length: number };

/** One of the files of a log. */
export interface LogFile {
  readonly path: string;
  readonly number: number;
  readonly bytes: Uint8Array;
}

/** Highest of the descriptors reserved for a process's standard streams. */
const LAST_STREAM = 2;

/** Disk capacity in bytes. Runs use so little that the whole disk is reported as free. */
const CAPACITY_BYTES = 2 ** 40;

/** How often a stalled sync checks whether the fault has ended, in milliseconds. */
const STALL_POLL_MS = 50;

/** Options of a disk. */
export interface DiskOptions {
  /** The directory that contains everything on the disk; other paths belong to the real machine. */
  readonly root: string;
  /** Returns a number in [0, 1). This is the disk's only source of randomness. */
  readonly random: () => number;
  /**
   * Whether opening the state database checkpoints it, so that only durable data are read. Must match the
   * real store.
   */
  readonly checkpointsAtOpen?: boolean;
}

/**
 * The disk of one node. It outlives the node's processes: `boot` starts a process, and `crash` ends it.
 *
 * Invariant: data reported as synced survive every crash, unless the disk fakes syncs or the sync failed.
 */
export class SimulatedDisk implements LogObserver {
  readonly root: string;
  readonly volume = new Volume();
  /** Files that the process has opened through node:fs, by descriptor. */
  readonly descriptors = new Map<number, OpenFile>();
  /** The lock files that the process holds. */
  readonly locks = new Set<string>();
  /** Called when a log write becomes durable. */
  onLogWrite: ((hardState: HardState | undefined, entries: readonly LogEntry[]) => void) | undefined;
  /** Called when a log reset becomes durable. */
  onLogReset: ((position: LogPosition) => void) | undefined;
  /** Called when the removal of the log's prefix up to `start` became durable. */
  onLogCut: ((start: LogPosition) => void) | undefined;
  /** Called when the state at an applied index becomes durable. */
  onStateWrite: ((appliedIndex: number) => void) | undefined;
  /** Called when the process dies at a crash point, before SimulatedCrash is thrown. */
  onCrash: ((point: CrashPoint) => void) | undefined;
  /** Called when a fault affects a write, before the process learns of it. */
  onFault: ((fault: "diskCrash" | "diskError" | "diskFull") => void) | undefined;
  readonly checkpointsAtOpen: boolean;
  readonly #source: FaultSource;
  readonly #tap = new LogTap(this);
  #lastDescriptor = LAST_STREAM;
  #boot = 0;
  #alive = false;

  constructor({ root, random, checkpointsAtOpen = true }: DiskOptions) {
    this.root = resolve(root);
    this.checkpointsAtOpen = checkpointsAtOpen;
    this.#source = new FaultSource(random);
  }

  get faults(): DiskFaults {
    return this.#source.faults;
  }

  /** Sets the faults for subsequent operations. */
  set faults(faults: DiskFaults) {
    this.#source.faults = faults;
  }

  // ---- Process life cycle ----

  /** Starts a new process. Closes the previous process's files, and drops its pending write delays. */
  boot(): void {
    this.#endProcess();
    this.takeLatencyMs();
    this.#boot += 1;
    this.#alive = true;
  }

  /** Sequence number of the current or most recent process. */
  get bootNumber(): number {
    return this.#boot;
  }

  /** Ends the process, whose later calls all throw. With `power`, unsynced writes are lost. */
  crash({ power }: Crash): CrashLoss {
    this.#endProcess();
    if (!power) return { stateWrites: 0, nameOperations: 0 };
    const { inodes, nameOperations } = this.volume.losePower((count) => this.#source.survivors(count));
    const stateWrites = inodes.reduce((sum, loss) => sum + loss.stateWrites, 0);
    return { stateWrites, nameOperations };
  }

  /** Replaces the disk with an empty one. */
  wipe(): void {
    this.#endProcess();
    this.volume.clear();
  }

  /** Replaces this disk's contents with a copy of another disk's visible contents. */
  copyOf(other: SimulatedDisk): void {
    this.#endProcess();
    this.volume.copyOf(other.volume);
  }

  #endProcess(): void {
    this.#alive = false;
    this.descriptors.clear();
    this.locks.clear();
  }

  /** Every disk operation must call this first. `boot` is the calling process's boot number, if known. */
  enter(boot: number = this.#boot): void {
    if (!this.#alive || boot !== this.#boot) throw new SimulatedCrash("the process is dead");
  }

  /**
   * Allocates a file descriptor. Descriptors are never reused, so that a dead process cannot access its
   * successor's files.
   */
  newDescriptor(): number {
    this.#lastDescriptor += 1;
    return this.#lastDescriptor;
  }

  // ---- Writes ----

  /** Whether a path is on this disk. */
  holds(path: string): boolean {
    return path === this.root || path.startsWith(`${this.root}/`);
  }

  /** Whether a path is a real directory that is an ancestor of this disk's root. */
  isBelow(path: string): boolean {
    return this.root.startsWith(`${path}/`);
  }

  /**
   * Performs one atomic write with fault injection. Calls `apply` with the write's durability, unless a fault
   * prevents the write.
   */
  write(kind: WriteKind, apply: (durability: Durability) => void): void {
    const fate = this.#source.fate(syncing.has(kind), !kind.startsWith("background"));
    switch (fate.kind) {
      case "done":
        apply(fate.durability);
        return;
      case "crash":
        this.onFault?.("diskCrash");
        if (fate.point !== "before") apply(fate.point === "after" ? "durable" : "unsynced");
        return this.#die(fate.point);
      case "full":
        if (kind === "names") return apply("unsynced");
        this.onFault?.("diskFull");
        throw sqliteWrites.has(kind)
          ? new DiskFailure("SQLITE_FULL", "database or disk is full")
          : new DiskFailure("ENOSPC", "ENOSPC: no space left on device, write");
      case "syncError":
        if (kind === "names") return apply("unsynced");
        this.onFault?.("diskError");
        if (fate.effect !== "none") apply(fate.effect);
        throw sqliteWrites.has(kind)
          ? new DiskFailure("SQLITE_IOERR_FSYNC", "disk I/O error")
          : new DiskFailure("EIO", "EIO: i/o error, fsync");
    }
  }

  /** Free bytes, as the operating system reports them. */
  get freeBytes(): number {
    return this.faults.lowOnSpace ? 0 : CAPACITY_BYTES;
  }

  /** Picks a random value for a setting that may differ between nodes. */
  pick(choices: readonly [number, ...number[]]): number {
    return choices[this.#source.survivors(choices.length - 1)] ?? choices[0];
  }

  /** Whether a sync really makes writes durable. */
  get syncs(): boolean {
    return !this.faults.liesAboutSync;
  }

  #die(point: CrashPoint): never {
    // End the process first, since the callback may start the next one.
    this.#endProcess();
    this.onCrash?.(point);
    throw new SimulatedCrash(`the process died at a write: ${point}`);
  }

  /** Returns the total duration of the writes since the last call, in milliseconds. */
  takeLatencyMs(): number {
    return this.#source.takeLatencyMs();
  }

  /**
   * Calls `then` after the sync latency, without blocking the process. A stalled sync completes when the
   * fault is cleared.
   */
  afterLatency(then: () => void): void {
    const wait = (leftMs: number): void => {
      if (leftMs <= STALL_POLL_MS) setTimeout(then, leftMs);
      else setTimeout(() => wait(Math.min(leftMs - STALL_POLL_MS, this.faults.slowMsMax)), STALL_POLL_MS);
    };
    const latencyMs = this.#source.syncMs();
    // Timers have a resolution of one millisecond.
    if (latencyMs < 1) setImmediate(then);
    else wait(latencyMs);
  }

  /** Waits for the simulated duration of copying the state database. */
  async pass(): Promise<void> {
    const copyMs = this.#source.copyMs();
    if (copyMs > 0) {
      await new Promise<void>((resolved) => setTimeout(resolved, copyMs));
      return;
    }
    await nextTurn();
    await nextTurn();
  }

  // ---- Access from outside ----

  /** Called when a write to a file becomes durable. */
  becameDurable(path: string, written: Uint8Array): void {
    if (dirname(path).endsWith(LOG_FOLDER)) this.#tap.durable(written);
  }

  /**
   * Reads the log. Returns undefined if there is none.
   * @throws CorruptData if the log is corrupt.
   */
  log(): LogContents | undefined {
    const files = this.logFiles;
    if (files.length === 0) return undefined;
    return readLog(new Map(files.map(({ number, bytes }) => [number, bytes])));
  }

  /** The files of the log. */
  get logFiles(): readonly LogFile[] {
    const files: LogFile[] = [];
    for (const [path, { bytes }] of this.volume.inodes()) {
      const number = numberOf(path);
      if (number > 0) files.push({ path, number, bytes });
    }
    return files;
  }

  /**
   * Corrupts part of the disk. Call it only while no process is running. The next process finds the
   * corruption when it opens its files.
   */
  decay(decay: Decay): void {
    switch (decay.kind) {
      case "state":
        this.#stateInode()?.decayState();
        return;
      case "bits":
        this.volume.find(resolve(decay.path))?.plain.rot(decay.offset, decay.bits);
        return;
      case "sector":
        this.volume.find(resolve(decay.path))?.plain.blank(decay.offset);
        return;
      case "end":
        this.volume.find(resolve(decay.path))?.plain.shorten(decay.length);
        return;
    }
  }

  /** Whether the disk holds a state database. */
  get hasState(): boolean {
    return this.#stateInode() !== undefined;
  }

  #stateInode(): Inode | undefined {
    for (const [path, inode] of this.volume.inodes()) if (path.endsWith("/state.db")) return inode;
    return undefined;
  }
}

const LOG_FOLDER = "/log";
const SEGMENT = /\/log\/(\d{12})\.log$/;

/** Returns the segment number in a path, or 0 if the path is not a segment. */
function numberOf(path: string): number {
  return Number(SEGMENT.exec(path)?.[1] ?? 0);
}

/** Resolves in the next turn of the event loop, which the simulator schedules. */
export function nextTurn(): Promise<void> {
  return new Promise((resolved) => setImmediate(resolved));
}

let current: SimulatedDisk | undefined;

/** Sets the disk of the process that is about to run. */
export function setCurrentDisk(disk: SimulatedDisk | undefined): void {
  current = disk;
}

/** Returns the current process's disk, or undefined if no simulated process is executing. */
export function currentDiskIfAny(): SimulatedDisk | undefined {
  return current;
}

/**
 * Returns the current process's disk.
 * @throws Error if no simulated process is executing.
 */
export function currentDisk(): SimulatedDisk {
  if (current === undefined) throw new Error("no simulated process is running");
  return current;
}
