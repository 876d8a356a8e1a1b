import { CorruptData } from "../errors.ts";
import { type Found, lookAt } from "./group.ts";
import { HEADER_BYTES, MARKED_BYTES, readHeader, SECTOR_BYTES } from "./group-header.ts";
import { LogImage } from "./log-image.ts";
import { type LogRecord, readRecords } from "./log-record.ts";
import { dirtyTo } from "./mask.ts";

/** The files of a log, by number. */
export interface Segments {
  /** The segment numbers, in ascending order. */
  readonly numbers: readonly number[];
  /** Returns a segment's name for use in messages. */
  name(number: number): string;
  /** Reads a whole segment. May reuse `spare`, a buffer from an earlier call that is no longer needed. */
  read(number: number, spare?: Buffer): Buffer;
}

/** A group as it is stored. */
export interface StoredGroup {
  readonly segment: number;
  readonly offset: number;
  readonly bytes: Buffer;
}

/** The result of scanning a log's files. */
export interface Scanned {
  readonly image: LogImage;
  readonly salt: string;
  /** The sequence number of the last group. */
  readonly sequence: number;
  /** The last group. It may be unsynced, if its writer crashed. */
  readonly lastGroup: StoredGroup;
  /** Where the next group goes. */
  readonly segment: number;
  readonly segmentBytes: number;
  readonly offset: number;
  /** Number of the first segment that belongs to the log; those before it were dropped. */
  readonly first: number;
  /** The end offset of any leftover data after the log, such as a torn write; `offset` if there is none. */
  readonly dirtyTo: number;
}

/** Called with every record, in order. */
export type RecordListener = (record: LogRecord, sequence: number) => void;

/**
 * Reads a log from its first segment on. A group is written only after the one before it was synced, so only
 * the last one can be torn: the sectors that were not written are then still all zero. Anything else that
 * fails verification is damage.
 * @throws CorruptData for damage, with the file and the place in it.
 */
export function scanLog(segments: Segments, onRecord?: RecordListener): Scanned {
  return new LogScan(segments, onRecord).run();
}

class LogScan {
  readonly #segments: Segments;
  readonly #onRecord: RecordListener | undefined;
  readonly #image = new LogImage();
  readonly #first: number;
  #salt: string | undefined;
  #sequence = 0;
  #number: number;
  #bytes: Buffer;
  #at = 0;
  #lastGroup: StoredGroup | undefined;

  constructor(segments: Segments, onRecord: RecordListener | undefined) {
    this.#segments = segments;
    this.#onRecord = onRecord;
    this.#first = firstOf(segments.numbers);
    this.#number = this.#first;
    this.#bytes = segments.read(this.#first);
  }

  run(): Scanned {
    let found = this.#look();
    while (found.kind === "group" && this.#isNext(found)) {
      this.#take(found);
      found = this.#look();
    }
    this.#judge(found);
    this.#image.check();
    const { name } = this.#segments;
    if (this.#lastGroup === undefined || this.#salt === undefined)
      throw new CorruptData(`${name(this.#first)} is empty`);
    return {
      image: this.#image,
      salt: this.#salt,
      sequence: this.#sequence,
      lastGroup: this.#lastGroup,
      segment: this.#number,
      segmentBytes: this.#bytes.length,
      offset: this.#at,
      first: this.#first,
      dirtyTo: dirtyTo(this.#bytes, this.#at),
    };
  }

  #look(): Found {
    if (this.#at + SECTOR_BYTES > this.#bytes.length) throw this.#damage(this.#at, "ends there");
    return lookAt(this.#bytes, this.#at);
  }

  #isNext({ header }: Extract<Found, { kind: "group" }>): boolean {
    return this.#salt === undefined || (header.salt === this.#salt && header.sequence === this.#sequence + 1);
  }

  #take({ header, extent, body }: Extract<Found, { kind: "group" }>): void {
    const isFirst = this.#salt === undefined;
    const offset = this.#at;
    const segment = this.#number;
    this.#salt = header.salt;
    this.#sequence = header.sequence;
    this.#lastGroup = { segment, offset, bytes: this.#bytes.subarray(offset, offset + extent) };
    this.#at += extent;
    let begins = false;
    let nextBytes: number | undefined;
    for (const record of this.#readRecords(body, offset)) {
      this.#image.follow(record, (at, bytes) => ({
        segment,
        bytes,
        mask: header.mask,
        offset: offset + HEADER_BYTES + at,
      }));
      this.#onRecord?.(record, header.sequence);
      if (record.kind === "checkpoint") begins = this.#checkLength(record.segmentBytes);
      if (record.kind === "end") nextBytes = record.nextBytes;
    }
    if (isFirst && !begins) throw this.#damage(offset, "begins with a group that is not a segment header");
    if (nextBytes === undefined) return;
    // Copy the bytes, because the buffer is reused for the next segment.
    this.#lastGroup = { segment, offset, bytes: Buffer.from(this.#lastGroup.bytes) };
    this.#enter(segment + 1, nextBytes);
  }

  *#readRecords(body: Buffer, offset: number): Generator<LogRecord> {
    try {
      yield* readRecords(body);
    } catch (cause) {
      throw this.#damage(offset, cause instanceof Error ? cause.message : String(cause));
    }
  }

  #checkLength(bytes: number): true {
    if (this.#bytes.length === bytes) return true;
    throw new CorruptData(
      `${this.#segments.name(this.#number)} has ${this.#bytes.length} bytes, not ${bytes}: a part of it is missing`,
    );
  }

  /** Continues in the next segment, which was durable before the group that points to it was written. */
  #enter(number: number, bytes: number): void {
    if (!this.#segments.numbers.includes(number)) {
      throw new CorruptData(`${this.#segments.name(number)} is missing: the log continues in that file`);
    }
    this.#number = number;
    this.#at = 0;
    // Reuse the buffer only if there is no listener, since a listener may retain entry data.
    this.#bytes = this.#segments.read(number, this.#onRecord === undefined ? this.#bytes : undefined);
    this.#checkLength(bytes);
  }

  /** Decides whether the data after the last valid group is the end of the log or corruption. */
  #judge(found: Found): void {
    const at = this.#at;
    if (this.#salt === undefined) throw this.#damage(at, "does not begin with a valid group");
    if (found.kind === "group") throw this.#damage(at, "holds a group that does not belong there");
    const later = this.#findLater();
    if (later !== undefined) {
      throw this.#damage(at, `holds a damaged group: ${later} holds a later one`);
    }
    if (found.kind === "broken" && !found.unwritten) {
      throw this.#damage(at, "holds a damaged group that had been written completely");
    }
    // A sector with fewer non-zero bytes is not a damaged header, but unwritten space with a few flipped
    // bits.
    if (found.kind === "noise" && found.bytes >= MARKED_BYTES / 2) {
      throw this.#damage(at, "holds a group with a damaged header");
    }
  }

  /**
   * Returns the location of a later group's header, if any. Such a header proves that everything before it
   * was synced.
   */
  #findLater(): string | undefined {
    const { numbers, name, read } = this.#segments;
    for (const number of numbers.filter((each) => each >= this.#number)) {
      const bytes = number === this.#number ? this.#bytes : read(number);
      const from = number === this.#number ? this.#at + SECTOR_BYTES : 0;
      for (let at = from; at + SECTOR_BYTES <= bytes.length; at += SECTOR_BYTES) {
        const header = bytes[at] === 0 ? undefined : readHeader(bytes, at);
        if (header?.salt === this.#salt && header !== undefined && header.sequence > this.#sequence) {
          return `${name(number)} at offset ${at}`;
        }
      }
    }
    return undefined;
  }

  #damage(at: number, what: string): CorruptData {
    return new CorruptData(`${this.#segments.name(this.#number)} at offset ${at} ${what}`);
  }
}

/**
 * The first segment of the contiguous run that ends with the last segment. Segments before a gap are
 * not read: they were dropped and reappeared after a crash, or the one after them was lost.
 */
function firstOf(numbers: readonly number[]): number {
  let first = numbers[numbers.length - 1] ?? 0;
  while (numbers.includes(first - 1)) first -= 1;
  return first;
}
