import {
  closeSync,
  fdatasync,
  fdatasyncSync,
  fsyncSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { join } from "node:path";
import { freeInBackground } from "../background-freeing.ts";
import { canSyncDirectories, syncDirectory } from "../durable-file.ts";
import { FilePresence } from "../file-presence.ts";
import type { DiskWork } from "./disk-work.ts";
import { lookAt } from "./group.ts";
import { SECTOR_BYTES } from "./group-header.ts";
import { type Checkpoint, readRecords } from "./log-record.ts";
import type { Segments } from "./log-scan.ts";

/**
 * The size of each write that zero-fills a segment. Linux may cache a write as one folio, and every later sync
 * of a part of that folio visits all its blocks.
 */
const ZEROS_BYTES = 32_768;
/** Bytes that are filled at once in the background. Few enough to let other writes proceed in between. */
const PIECE_BYTES = 1_048_576;
const zeros = Buffer.alloc(ZEROS_BYTES);

const NAME = /^(\d{12})\.log$/;
const TEMPORARY = /^\d{12}\.[0-9a-f]+\.new$/;

/** How urgently a segment under construction is needed. */
export type Need = "later" | "now" | "none";

/** The files of a log. */
export class SegmentFolder {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  file(number: number): string {
    return join(this.path, `${String(number).padStart(12, "0")}.log`);
  }

  /**
   * Returns the temporary path for a new segment. The name is unique, because an earlier attempt may still be
   * running.
   */
  temporaryFile(number: number, unique: string): string {
    return join(this.path, `${String(number).padStart(12, "0")}.${unique}.new`);
  }

  /** Numbers of the existing segments, in ascending order. */
  get numbers(): number[] {
    return readdirSync(this.path)
      .map((name) => Number(NAME.exec(name)?.[1] ?? 0))
      .filter((number) => number > 0)
      .sort((one, other) => one - other);
  }

  /**
   * The segments, for a scan. A truncated one counts as deleted if the log continues in a later one, and the
   * state has the entries up to there. A starting node checks that later, in `alignLog`.
   */
  segments(appliedIndex = Number.POSITIVE_INFINITY): Segments {
    const numbers: number[] = [];
    let isCovered = false;
    for (const number of this.numbers.reverse()) {
      const head = this.#headOf(number);
      if (head !== "truncated" || !isCovered) numbers.unshift(number);
      if (typeof head === "object") isCovered = head.last <= appliedIndex;
    }
    return {
      numbers,
      name: (number) => this.file(number),
      read: (number, spare) => this.#read(number, spare),
    };
  }

  /** Returns the checkpoint of a whole segment. Writing to an emptied file leaves zeros in its place. */
  #headOf(number: number): Checkpoint | "truncated" | "unknown" {
    const file = new SegmentFile(this, number, "r");
    try {
      const head = file.read(0, SECTOR_BYTES);
      if (head.length < SECTOR_BYTES) return "truncated";
      const found = lookAt(head, 0);
      if (found.kind !== "group") return found.kind === "blank" ? "truncated" : "unknown";
      const [record] = readRecords(found.body);
      if (record?.kind !== "checkpoint") return "unknown";
      return file.presence.bytesMin < record.segmentBytes ? "truncated" : record.checkpoint;
    } finally {
      file.close();
    }
  }

  #read(number: number, spare: Buffer | undefined): Buffer {
    if (spare?.length !== statSync(this.file(number)).size) return readFileSync(this.file(number));
    const file = new SegmentFile(this, number, "r");
    try {
      return file.read(0, spare.length, spare);
    } finally {
      file.close();
    }
  }

  /** Removes unfinished files that never became segments. */
  removeTemporaries(): void {
    for (const name of readdirSync(this.path)) if (TEMPORARY.test(name)) rmSync(join(this.path, name));
  }

  /** Removes an obsolete segment. It is harmless if the file reappears after a crash. */
  remove(number: number): void {
    const file = this.file(number);
    freeInBackground([file], () => rmSync(file, { force: true }));
  }

  /**
   * Durably creates a segment of `bytes` bytes (a whole number of sectors) that contains `begin` followed by
   * zeros.
   */
  make(number: number, bytes: number, unique: string, begin: Buffer = Buffer.alloc(0)): void {
    const temporary = this.temporaryFile(number, unique);
    try {
      const descriptor = openSync(temporary, "wx", 0o600);
      try {
        writeFully(descriptor, begin, 0);
        for (let at = begin.length; at < bytes; at += ZEROS_BYTES) {
          writeFully(descriptor, zeros.subarray(0, Math.min(ZEROS_BYTES, bytes - at)), at);
        }
        fsyncSync(descriptor);
      } finally {
        closeSync(descriptor);
      }
    } catch (error) {
      // Remove the partial file, in case the disk is full.
      rmSync(temporary, { force: true });
      throw error;
    }
    renameSync(temporary, this.file(number));
    syncDirectory(this.path);
  }

  /**
   * Like `make`, but in the background. If the segment is no longer needed before the file is renamed, the
   * file is removed instead.
   */
  async makeLater(number: number, bytes: number, unique: string, need: () => Need): Promise<void> {
    const temporary = this.temporaryFile(number, unique);
    try {
      await fillLater(temporary, bytes, need);
    } catch (error) {
      rmSync(temporary, { force: true });
      throw error;
    }
    if (need() === "none") {
      rmSync(temporary, { force: true });
      return;
    }
    renameSync(temporary, this.file(number));
    if (!canSyncDirectories) return;
    const folder = await open(this.path, "r");
    try {
      await folder.sync();
    } finally {
      await folder.close();
    }
  }
}

async function fillLater(file: string, bytes: number, need: () => Need): Promise<void> {
  const handle = await open(file, "wx", 0o600);
  try {
    for (let at = 0; at < bytes && need() !== "none"; at += PIECE_BYTES) {
      await writeZeros(handle, file, at, Math.min(at + PIECE_BYTES, bytes));
      // Sync each piece separately: one large sync would delay the syncs of commits.
      if (need() === "later") await handle.datasync();
    }
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Starts all writes together. One after another, each would wait for an iteration of a busy event loop. */
async function writeZeros(handle: FileHandle, file: string, start: number, end: number): Promise<void> {
  const write = async (at: number): Promise<void> => {
    const length = Math.min(ZEROS_BYTES, end - at);
    const { bytesWritten } = await handle.write(zeros, 0, length, at);
    if (bytesWritten !== length)
      throw new Error(`short write to ${file}: ${bytesWritten} of ${length} bytes`);
  };
  const writes: Promise<void>[] = [];
  for (let at = start; at < end; at += ZEROS_BYTES) writes.push(write(at));
  await Promise.all(writes);
}

/** An open segment. */
export class SegmentFile {
  readonly number: number;
  readonly presence: FilePresence;
  readonly #descriptor: number;

  constructor(folder: SegmentFolder, number: number, mode: "r" | "r+") {
    this.number = number;
    this.#descriptor = openSync(folder.file(number), mode);
    try {
      // Only now: opening a file for writing can change its inode number on an overlay file system.
      this.presence = new FilePresence(folder.file(number), "all");
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Writes to the page cache, and waits until the bytes are durable. */
  *write(bytes: Buffer, offset: number): DiskWork {
    writeFully(this.#descriptor, bytes, offset);
    yield {
      block: () => fdatasyncSync(this.#descriptor),
      start: (done) => fdatasync(this.#descriptor, done),
    };
  }

  /** Reads `length` bytes at `offset`, or fewer if the file ends first. */
  read(offset: number, length: number, bytes: Buffer = Buffer.allocUnsafeSlow(length)): Buffer {
    let read = 0;
    while (read < length) {
      const more = readSync(this.#descriptor, bytes, read, length - read, offset + read);
      if (more === 0) break;
      read += more;
    }
    return bytes.subarray(0, read);
  }

  close(): void {
    closeSync(this.#descriptor);
  }
}

/** A write may be partial, for example when the disk is nearly full: the next one then reports why. */
function writeFully(descriptor: number, bytes: Buffer, offset: number): void {
  let written = 0;
  while (written < bytes.length) {
    written += writeSync(descriptor, bytes, written, bytes.length - written, offset + written);
  }
}
