import { randomBytes } from "node:crypto";
import type { HardState, LogEntry, LogPosition } from "../../raft/index.ts";
import { syncDirectory } from "../durable-file.ts";
import { type DiskWork, runBlocking } from "./disk-work.ts";
import { GroupWriter } from "./group.ts";
import { SALT_BYTES, SECTOR_BYTES } from "./group-header.ts";
import { LogImage } from "./log-image.ts";
import { type Checkpoint, ENTRY_HEADER_BYTES, type MetaRecord } from "./log-record.ts";
import { type StoredGroup, scanLog } from "./log-scan.ts";
import { OpenSegments } from "./open-segments.ts";
import { SegmentFile, type SegmentFolder } from "./segment-file.ts";
import { SegmentSupply, unique } from "./segment-supply.ts";

/** Space reserved at the end of each segment for the record that points to the next segment. */
const END_BYTES = SECTOR_BYTES;
/** Size of the checkpoint group at the start of each segment. */
const CHECKPOINT_BYTES = SECTOR_BYTES;

/** The changes that are persisted by one sync. */
export interface LogChange {
  readonly hardState?: HardState | undefined;
  /** Entries to append. They overwrite the log from the first one's index on. */
  readonly entries: readonly LogEntry[];
  /** The new start of the log: an entry that is durable already. */
  readonly cut?: LogPosition | undefined;
  /** Whether to continue in a new segment first, if the current one is lost and a new one can be made. */
  readonly leavesLostSegment?: boolean;
}

/** The newest segment that was deleted, moved, replaced or truncated while the log was open. */
export interface LogLoss {
  readonly file: string;
  /** The last entry in it or before it; undefined while the log is still written to this segment. */
  readonly lastIndex: number | undefined;
}

/** Where a log ends. */
interface End {
  readonly image: LogImage;
  readonly salt: string;
  readonly sequence: number;
  readonly first: number;
  readonly file: SegmentFile;
  readonly bytes: number;
  readonly offset: number;
  /** Whether there are non-zero bytes after the end of the log. */
  readonly isDirty: boolean;
}

/**
 * Appends groups, and continues in the next segment when one is full.
 *
 * Invariant: a group is written only when the one before it is durable, so a later group proves that all
 * earlier ones are.
 */
export class SegmentWriter {
  readonly image: LogImage;
  /** Has every segment open, from its first use until it is dropped. */
  readonly segments = new OpenSegments();
  readonly #folder: SegmentFolder;
  readonly #supply: SegmentSupply;
  readonly #group = new GroupWriter();
  /** For groups that are written while another one is being built. */
  readonly #small = new GroupWriter();
  readonly #salt: string;
  #sequence: number;
  #file: SegmentFile;
  /** The size of the current segment, and the offset of its next group. */
  #bytes: number;
  #offset: number;
  /** Number of the oldest segment. */
  #first: number;
  /** Number of the last segment that was left because it was lost; 0 if there is none. */
  #left = 0;

  /**
   * Opens the log in a folder, creating it if necessary, and syncs anything that a previous process left
   * unsynced.
   * @throws CorruptData if the log is corrupt.
   */
  static open(folder: SegmentFolder, segmentBytes: number): SegmentWriter {
    folder.removeTemporaries();
    const isNew = folder.numbers.length === 0;
    if (isNew) begin(folder, segmentBytes);
    const end = findEnd(folder);
    const writer = new SegmentWriter(folder, segmentBytes, end);
    runBlocking(writer.#tidy(end.isDirty));
    return writer;
  }

  private constructor(folder: SegmentFolder, segmentBytes: number, end: End) {
    this.#folder = folder;
    this.#supply = new SegmentSupply(folder, segmentBytes);
    this.image = end.image;
    this.#salt = end.salt;
    this.#sequence = end.sequence;
    this.#file = end.file;
    this.#bytes = end.bytes;
    this.#offset = end.offset;
    this.#first = end.first;
    for (let number = this.needed; number < end.file.number; number += 1)
      this.segments.add(new SegmentFile(folder, number, "r"));
    this.segments.add(end.file);
  }

  /**
   * Recovers after a crash: initializes the current segment if it is still empty, and removes obsolete
   * segments. A torn write is left in place, and the log continues in the next segment. Zeroing it would be
   * unsafe: if that sync failed, the next process would read zeros from the page cache while the disk still
   * held the torn data, which would reappear after a later group following a power failure.
   */
  *#tidy(isDirty: boolean): DiskWork {
    const { numbers } = this.#folder;
    // If the state lacks the missing entries, the segments before them are needed again once those return.
    if (this.image.missingUpTo !== undefined) this.#first = numbers[0] ?? this.#first;
    for (const number of numbers) {
      if (number < this.#first || number > this.#file.number) this.#folder.remove(number);
    }
    if (this.#offset === 0) yield* this.#beginSegment(this.image.checkpoint, false);
    if (isDirty) yield* this.#switchSegment(0, this.image.checkpoint, false);
    this.drop();
  }

  /** Makes a change durable, as one group. */
  *write({ hardState, entries, cut }: LogChange): DiskWork {
    const group = this.#group;
    group.begin();
    if (hardState !== undefined) group.add({ kind: "hardState", hardState });
    if (cut !== undefined) group.add({ kind: "cut", start: cut });
    const places = entries.map((entry) => group.addEntry(entry));
    yield* this.#reserve(group.extent);
    const segment = this.#file.number;
    const begin = this.#offset;
    const mask = yield* this.#putGroup(group);
    if (hardState !== undefined) this.image.hardState = hardState;
    if (cut !== undefined) this.image.cut(cut);
    for (const [at, entry] of entries.entries()) {
      const bytes = ENTRY_HEADER_BYTES + entry.data.length;
      this.image.entries.put(entry, { segment, offset: begin + (places[at] ?? 0), bytes, mask });
    }
  }

  /**
   * @throws RangeError unless the entries are contiguous, and follow the log's start or one of its entries.
   */
  checkOrder(entries: readonly LogEntry[]): void {
    const { start, last } = this.image;
    let before = entries[0] === undefined ? last : entries[0].index - 1;
    if (before < start.index || before > last) {
      throw new RangeError(`entry ${before + 1} does not belong in a log from ${start.index} to ${last}`);
    }
    for (const { index } of entries) {
      if (index !== before + 1) throw new RangeError(`entry ${index} does not follow ${before}`);
      before = index;
    }
  }

  /** Durably writes a record that is not a log entry. */
  *writeMeta(record: MetaRecord): DiskWork {
    this.#group.begin();
    this.#group.add(record);
    yield* this.#reserve(this.#group.extent);
    yield* this.#putGroup(this.#group);
    this.#follow(record);
  }

  /** Starts the log over after a position, in a new segment: earlier ones are no longer needed. */
  *reset(start: LogPosition): DiskWork {
    const { hardState, owner } = this.image;
    const checkpoint = { hardState, owner, start, last: start.index, announced: undefined };
    yield* this.#switchSegment(0, checkpoint, true);
  }

  /**
   * Continues in a new segment if the current one is lost. A background caller survives a failure.
   *
   * It passes through the next segment, because the lost files may be put back later. The empty next one would
   * then replace the log's end, and a copy of the current one would not lead to its successor.
   */
  *leaveLostSegment(): DiskWork {
    if (this.#file.presence.check() === "intact") return;
    this.#left = this.#file.number;
    for (const number of [this.#file.number + 1, this.#file.number + 2]) {
      const bytes = yield* this.#supply.tryTakeSmall(number);
      if (bytes === undefined) return;
      yield* this.#enterNextSegment(bytes, this.image.checkpoint, false);
      this.drop();
    }
  }

  #follow(record: MetaRecord): void {
    this.image.follow(record, () => {
      throw new Error("a remark is not an entry");
    });
  }

  *#reserve(extent: number): DiskWork {
    if (this.#offset + extent + END_BYTES > this.#bytes)
      yield* this.#switchSegment(extent, this.image.checkpoint, false);
    else if (this.#offset > this.#bytes / 2 && !this.#isRepairing)
      this.#supply.prepare(this.#file.number + 1);
  }

  /** Whether a lost segment is still open, and so keeps the space that a whole new one may need. */
  get #isRepairing(): boolean {
    return this.#first <= this.#left;
  }

  /** Ends this segment, and begins the next one, with room for a group of `extent` bytes. */
  *#switchSegment(extent: number, checkpoint: Checkpoint, isReset: boolean): DiskWork {
    const bytes = yield* this.#supply.take(
      this.#file.number + 1,
      CHECKPOINT_BYTES + extent + END_BYTES,
      this.#isRepairing,
    );
    yield* this.#enterNextSegment(bytes, checkpoint, isReset);
  }

  *#enterNextSegment(nextBytes: number, checkpoint: Checkpoint, isReset: boolean): DiskWork {
    // Opened first: a record that points to a missing file would make the log unreadable.
    const next = new SegmentFile(this.#folder, this.#file.number + 1, "r+");
    this.segments.add(next);
    // The record could give a truncated segment its full length again, and so hide the loss.
    if (this.#file.presence.check() !== "truncated") yield* this.#putRecord({ kind: "end", nextBytes });
    this.#file = next;
    this.#bytes = nextBytes;
    this.#offset = 0;
    yield* this.#beginSegment(checkpoint, isReset);
  }

  *#beginSegment(checkpoint: Checkpoint, isReset: boolean): DiskWork {
    const record = { kind: "checkpoint", checkpoint, isReset, segmentBytes: this.#bytes } as const;
    yield* this.#putRecord(record);
    this.#follow(record);
  }

  *#putRecord(record: MetaRecord): DiskWork {
    this.#small.begin();
    this.#small.add(record);
    yield* this.#putGroup(this.#small);
  }

  /** Writes a group and returns its mask. */
  *#putGroup(group: GroupWriter): DiskWork<number> {
    const { bytes, mask } = group.finish(this.#salt, this.#sequence + 1);
    yield* this.#file.write(bytes, this.#offset);
    this.#sequence += 1;
    this.#offset += bytes.length;
    return mask;
  }

  /**
   * The oldest segment that still holds needed entries. Older ones can be removed, because the newest segment
   * has all log metadata, such as the term and vote.
   */
  get needed(): number {
    const { entries } = this.image;
    return entries.last > entries.base ? entries.segment(entries.base + 1) : this.#file.number;
  }

  /** See `LogStore.loss`. */
  loss(): LogLoss | undefined {
    const lost = this.segments.newestLost();
    if (lost === undefined) return undefined;
    const lastIndex = lost.number < this.#file.number ? this.image.entries.lastUpTo(lost.number) : undefined;
    return { file: lost.presence.path, lastIndex };
  }

  /** Removes the segments that are not needed. */
  drop(): void {
    if (this.image.missingUpTo !== undefined) return;
    this.segments.forget(this.needed);
    for (const { needed } = this; this.#first < needed; this.#first += 1) this.#folder.remove(this.#first);
  }

  /** Resolves when all background work has finished. */
  get idle(): Promise<void> {
    return this.#supply.idle;
  }

  close(): void {
    this.#supply.stop();
    this.segments.forget(Number.POSITIVE_INFINITY);
  }
}

/** Makes the first segment of a new log. */
function begin(folder: SegmentFolder, segmentBytes: number): void {
  const group = new GroupWriter();
  group.begin();
  group.add({ kind: "checkpoint", checkpoint: new LogImage().checkpoint, isReset: false, segmentBytes });
  folder.make(1, segmentBytes, unique(), group.finish(newSalt(), 1).bytes);
}

function newSalt(): string {
  const salt = randomBytes(SALT_BYTES);
  // The salt has no zero bytes, so that a header is distinguishable from a few flipped bits.
  for (let at = 0; at < salt.length; at += 1) salt[at] ||= 0xff;
  return salt.toString("hex");
}

function findEnd(folder: SegmentFolder): End {
  const { image, salt, sequence, first, segment, segmentBytes, offset, dirtyTo, lastGroup } = scanLog(
    folder.segments(),
  );
  const file = new SegmentFile(folder, segment, "r+");
  try {
    // Make the log durable before using it. Rewrite the last group, because a failed sync may have left it
    // only in the page cache.
    writeAgain(folder, file, lastGroup);
    syncDirectory(folder.path);
  } catch (error) {
    file.close();
    throw error;
  }
  return { image, salt, sequence, first, file, bytes: segmentBytes, offset, isDirty: dirtyTo > offset };
}

function writeAgain(
  folder: SegmentFolder,
  newest: SegmentFile,
  { segment, offset, bytes }: StoredGroup,
): void {
  if (segment === newest.number) return runBlocking(newest.write(bytes, offset));
  const file = new SegmentFile(folder, segment, "r+");
  try {
    runBlocking(file.write(bytes, offset));
  } finally {
    file.close();
  }
}
