import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import type { HardState, LogEntry, LogPosition, LogStorage } from "../../raft/index.ts";
import { storageBounds } from "../bounds.ts";
import type { DirectoryLock } from "../directory-lock.ts";
import { syncDirectory } from "../durable-file.ts";
import { CorruptData } from "../errors.ts";
import { isMissingPath } from "../file-presence.ts";
import { type DiskWork, runBlocking, runInBackground } from "./disk-work.ts";
import { hasPosition } from "./entry-index.ts";
import type { LogImage } from "./log-image.ts";
import { readEntry } from "./log-record.ts";
import { applyMask } from "./mask.ts";
import { SegmentFolder } from "./segment-file.ts";
import { type LogChange, type LogLoss, SegmentWriter } from "./segment-writer.ts";

/** How a log is opened. */
export interface LogStoreOptions {
  /** Segment size in bytes. A larger segment is created if a single write needs it. */
  readonly segmentBytes?: number;
  /**
   * Whether `commit` syncs synchronously. Needed with a virtual clock, which would not wait for a background
   * sync.
   */
  readonly blocks?: boolean;
  /** The lock of the data directory, which is released when the log is closed. */
  readonly lock?: DirectoryLock;
}

/**
 * The Raft log and hard state, in a folder of preallocated segment files; README.md beside this file
 * describes their format. Every write is one group. A running node uses `commit`, which syncs in the
 * background; the other changes block until they are durable. Only one change may be in progress.
 *
 * Invariant: only synced data is read, and synced data is either read as it was written or the log is
 * rejected. After a failed write nothing is written or read any more: only the next process to open the log
 * can find out what the disk holds. Only a missing path, which puts no data in doubt, leaves it readable.
 */
export class LogStore implements LogStorage {
  readonly lock: DirectoryLock | undefined;
  readonly #folder: SegmentFolder;
  readonly #writer: SegmentWriter;
  readonly #image: LogImage;
  readonly #blocks: boolean;
  /** Resolves when the commit in progress has ended; undefined when there is none. */
  #committing: Promise<void> | undefined;
  #open = true;
  #failure: { readonly cause: unknown } | undefined;

  /**
   * Opens the log in a folder, creating it if necessary.
   * @throws CorruptData if the log is corrupt.
   */
  constructor(path: string, options: LogStoreOptions = {}) {
    const { segmentBytes = storageBounds.logSegmentBytes, lock } = options;
    mkdirSync(path, { recursive: true, mode: 0o700 });
    syncDirectory(dirname(path));
    this.#folder = new SegmentFolder(path);
    this.#writer = SegmentWriter.open(this.#folder, segmentBytes);
    this.#image = this.#writer.image;
    this.lock = lock;
    this.#blocks = options.blocks === true;
  }

  /**
   * Records or verifies which data directory the log belongs to. Otherwise a log replaced with an empty one
   * would look like that of a node that never voted.
   * @throws CorruptData if the log belongs to another directory, or is empty although this node has
   * participated in the cluster.
   */
  belongTo(incarnation: string, tookPart: boolean): void {
    const { owner } = this.#image;
    if (owner === incarnation) return;
    if (owner !== "") throw new CorruptData("the log belongs to another data directory");
    if (tookPart) throw new CorruptData("the log was emptied: it has no owner record");
    this.#change(this.#writer.writeMeta({ kind: "owner", owner: incarnation }));
  }

  /** Records durably that a snapshot at this position is about to replace the state, and then this log. */
  announceInstall({ index, term }: LogPosition): void {
    this.#change(this.#writer.writeMeta({ kind: "announced", position: { index, term } }));
  }

  /** Returns the position recorded by `announceInstall`, unless the log has been reset since. */
  announcedInstall(): LogPosition | undefined {
    return this.#image.announced;
  }

  hardState(): HardState {
    return this.#image.hardState;
  }

  start(): LogPosition {
    return this.#image.start;
  }

  /**
   * The index up to which entries are missing, because old segments were lost while the log was closed.
   * Nothing may be read until the log is cut there. Undefined if it is complete.
   */
  missingUpTo(): number | undefined {
    return this.#image.missingUpTo;
  }

  lastIndex(): number {
    return this.#image.last;
  }

  /** @throws CorruptData when the entry is missing. */
  term(index: number): number {
    return this.#image.entries.term(index);
  }

  /** @throws CorruptData if an entry is missing or corrupt. */
  entries(low: number, high: number, bytesMax: number): LogEntry[] {
    if (!this.#open || !isMissingPath(this.#failure?.cause)) this.#enter();
    const entries: LogEntry[] = [];
    let bytes = 0;
    for (let index = low; index <= high; index += 1) {
      bytes += this.#image.entries.dataBytesOf(index);
      if (bytes > bytesMax && entries.length > 0) return entries;
      entries.push(this.#read(index));
    }
    return entries;
  }

  survivingEntries(low: number, high: number, bytesMax: number): LogEntry[] | undefined {
    try {
      return this.entries(low, high, bytesMax);
    } catch (error) {
      if (error instanceof CorruptData && this.loss() !== undefined) return undefined;
      throw error;
    }
  }

  #read(index: number): LogEntry {
    const { entries } = this.#image;
    const { segment, offset, bytes, mask } = entries.place(index);
    const stored = this.#writer.segments.get(segment).read(offset, bytes);
    applyMask(mask, stored, offset);
    const problem = (what: string): string =>
      `log entry ${index} in ${this.#folder.file(segment)} at offset ${offset} ${what}`;
    let entry: LogEntry;
    try {
      entry = readEntry(stored, 0);
    } catch (cause) {
      throw new CorruptData(problem(cause instanceof Error ? cause.message : String(cause)), { cause });
    }
    if (!hasPosition(entry, index, entries.term(index)))
      throw new CorruptData(problem("is a different entry"));
    return entry;
  }

  /** Returns all stored configuration entries, in order. Called once, when Raft starts. */
  configurations(): LogEntry[] {
    this.#enter();
    return this.#image.entries.configurations.map((index) => this.#read(index));
  }

  /**
   * Atomically persists the hard state and entries. Existing entries at or after the first new index are
   * replaced.
   */
  write(hardState: HardState | undefined, entries: readonly LogEntry[]): void {
    if (hardState === undefined && entries.length === 0) return;
    this.#enter();
    this.#writer.checkOrder(entries);
    this.#change(this.#writeChange({ hardState, entries }));
  }

  /**
   * Makes a change durable in the background, and then calls `done` with null, or with the error of the disk.
   * Until then, reads return the log as it was.
   */
  commit(change: LogChange, done: (error: unknown) => void): void {
    this.#enterAlone();
    this.#writer.checkOrder(change.entries);
    if (this.#blocks) {
      this.#change(this.#writeChange(change));
      done(null);
      return;
    }
    let ended = (): void => undefined;
    this.#committing = new Promise((resolve) => {
      ended = resolve;
    });
    runInBackground(this.#writeChange(change), (error) => {
      if (error !== null) this.#failure = { cause: error };
      this.#committing = undefined;
      ended();
      done(error);
    });
  }

  /** Resolves when the commit in progress has ended; undefined when there is none. */
  get committing(): Promise<void> | undefined {
    return this.#committing;
  }

  *#writeChange(change: LogChange): DiskWork {
    if (change.leavesLostSegment === true) {
      yield* this.#writer.leaveLostSegment();
      if (change.hardState === undefined && change.cut === undefined && change.entries.length === 0) return;
    }
    yield* this.#writer.write(change);
    if (change.cut !== undefined) this.#writer.drop();
  }

  /**
   * Checks that the segments in use are where the next start will look for them, and have their length.
   * @throws Error if the file system cannot tell.
   */
  loss(): LogLoss | undefined {
    return this.#writer.loss();
  }

  /**
   * Before closing: makes the log independent of its lost segments. The entries up to `durableIndex`, which the
   * state has, are dropped, and later ones are written again.
   *
   * Returns the last entry that a truncation has destroyed, which the next start must find in the state; or 0.
   * @throws Error if the log cannot continue in a new segment.
   */
  rescue(durableIndex: number): number {
    // Closes deleted segments, which frees their space.
    this.cutTo(Math.min(durableIndex, this.loss()?.lastIndex ?? this.lastIndex()));
    this.#change(this.#writer.leaveLostSegment());
    const loss = this.loss();
    if (loss === undefined) return 0;
    if (loss.lastIndex === undefined) throw new Error("there is no folder or no space for a new segment");
    const newestFirst: LogEntry[] = [];
    let index = this.lastIndex();
    for (; index > this.start().index; index -= 1) {
      const survivors = this.survivingEntries(index, index, 0);
      if (survivors === undefined) break;
      newestFirst.push(...survivors);
    }
    // One group: it replaces all entries from its first one on, so a crash must not leave a part of it.
    this.write(undefined, newestFirst.reverse());
    this.#writer.drop();
    return index > this.start().index ? index : 0;
  }

  /** Total data size of all entries in the log, in bytes. */
  get bytes(): number {
    return this.#image.entries.dataBytes;
  }

  /**
   * Returns the index to trim the log to so that at most `bytesMax` bytes of entries remain, or the current
   * start if it already fits.
   */
  startKeeping(bytesMax: number): number {
    const { start, last, entries } = this.#image;
    let { index } = start;
    for (let bytes = entries.dataBytes; bytes > bytesMax && index < last; index += 1) {
      bytes -= entries.dataBytesOf(index + 1);
    }
    return index;
  }

  /** Trims the entries up to `index`, or all entries if the log ends earlier. Returns the new start. */
  cutTo(index: number): LogPosition {
    const { start, last, entries } = this.#image;
    const to = Math.min(index, last);
    if (to <= start.index) return start;
    const position = { index: to, term: entries.term(to) };
    this.cut(position);
    return position;
  }

  /** Trims the entries up to a position in the log. */
  cut(position: LogPosition): void {
    this.#change(this.#writeChange({ entries: [], cut: position }));
  }

  /** Drops every entry: the log starts over after a snapshot at this position. */
  reset({ index, term }: LogPosition): void {
    this.#change(this.#writer.reset({ index, term }));
    this.#writer.drop();
  }

  /** Resolves when all background work has finished. The folder of a closed log can then be removed. */
  get idle(): Promise<void> {
    return this.#writer.idle;
  }

  close(): void {
    if (!this.#open) return;
    try {
      if (this.#failure === undefined) this.#change(this.#writer.writeMeta({ kind: "closed" }));
    } finally {
      this.#open = false;
      this.#writer.close();
      this.lock?.release();
    }
  }

  /**
   * After an error nothing may be written any more: the operating system may have dropped the data that it
   * could not write.
   */
  #change(work: DiskWork): void {
    this.#enterAlone();
    try {
      runBlocking(work);
    } catch (cause) {
      this.#failure = { cause };
      throw cause;
    }
  }

  #enterAlone(): void {
    this.#enter();
    if (this.#committing !== undefined) throw new TypeError("a commit of the log is in progress");
  }

  #enter(): void {
    if (!this.#open) throw new TypeError("the log is not open");
    if (this.#failure !== undefined) {
      throw new Error(`the log failed earlier: ${String(this.#failure.cause)}`, {
        cause: this.#failure.cause,
      });
    }
  }
}
