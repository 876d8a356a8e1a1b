import { crc32 } from "node:zlib";
import type { HardState, LogEntry, LogPosition } from "../../raft/index.ts";
import { CorruptData } from "../errors.ts";

/**
 * Everything in a log but its entries: each segment begins with a checkpoint, so that earlier segments can be
 * dropped.
 */
export interface Checkpoint {
  readonly hardState: HardState;
  readonly start: LogPosition;
  /** Index of the last entry that the log holds. */
  readonly last: number;
  readonly announced: LogPosition | undefined;
  /** The ID of the data directory that this log belongs to; "" if none is recorded yet. */
  readonly owner: string;
}

/** A record in a group. */
export type LogRecord =
  | { readonly kind: "entry"; readonly entry: LogEntry; readonly at: number; readonly bytes: number }
  | { readonly kind: "hardState"; readonly hardState: HardState }
  /**
   * The first record of a segment. If `isReset` is set, the log restarts here; otherwise the record repeats
   * the metadata of earlier segments.
   */
  | {
      readonly kind: "checkpoint";
      readonly checkpoint: Checkpoint;
      readonly isReset: boolean;
      readonly segmentBytes: number;
    }
  | { readonly kind: "cut"; readonly start: LogPosition }
  | { readonly kind: "owner"; readonly owner: string }
  | { readonly kind: "announced"; readonly position: LogPosition }
  /**
   * The last record of a segment: the log continues in the next one, which exists durably and has `nextBytes`
   * bytes.
   */
  | { readonly kind: "end"; readonly nextBytes: number }
  /** The log was closed cleanly: no write was in progress. */
  | { readonly kind: "closed" };

/** Any log record other than an entry. */
export type MetaRecord = Exclude<LogRecord, { readonly kind: "entry" }>;

/** The first byte of a stored record. Never reuse a number for another kind. */
const TYPES = { entry: 1, hardState: 2, checkpoint: 3, cut: 4, owner: 5, announced: 6, end: 7, closed: 8 };

/** The second byte of a stored entry. */
const ENTRY_KINDS = { noop: 1, commands: 2, configuration: 3 } as const;
const entryKinds: readonly (LogEntry["kind"] | undefined)[] = [
  undefined,
  "noop",
  "commands",
  "configuration",
];

/** Bytes of an entry before its data: type, kind, length, checksum, index and term. */
export const ENTRY_HEADER_BYTES = 26;

/** Writes an entry at `at`, where there must be room for it. */
export function writeEntry(target: Buffer, at: number, entry: LogEntry): void {
  target[at] = TYPES.entry;
  target[at + 1] = ENTRY_KINDS[entry.kind];
  target.writeUInt32LE(entry.data.length, at + 2);
  target.writeDoubleLE(entry.index, at + 10);
  target.writeDoubleLE(entry.term, at + 18);
  target.set(entry.data, at + ENTRY_HEADER_BYTES);
  target.writeUInt32LE(entryChecksum(target, at, entry.data.length), at + 6);
}

/** Computes the checksum of the entry at `at`, which covers everything except the checksum field. */
function entryChecksum(bytes: Buffer, at: number, dataBytes: number): number {
  const before = crc32(bytes.subarray(at, at + 6));
  return crc32(bytes.subarray(at + 10, at + ENTRY_HEADER_BYTES + dataBytes), before);
}

/**
 * Reads the entry at offset `at`. Its data is a view of `bytes`.
 * @throws CorruptData on a checksum mismatch.
 */
export function readEntry(bytes: Buffer, at: number): LogEntry {
  const dataAt = at + ENTRY_HEADER_BYTES;
  if (bytes[at] !== TYPES.entry || dataAt > bytes.length) throw new CorruptData("is not a log entry");
  const data = bytes.subarray(dataAt, dataAt + bytes.readUInt32LE(at + 2));
  if (entryChecksum(bytes, at, data.length) !== bytes.readUInt32LE(at + 6)) {
    throw new CorruptData("does not match its checksum");
  }
  const kind = entryKinds[bytes[at + 1] ?? 0];
  if (kind === undefined) throw new CorruptData("is of an unknown kind");
  return { index: bytes.readDoubleLE(at + 10), term: bytes.readDoubleLE(at + 18), kind, data };
}

/** Encodes a non-entry record as its type, a series of 8-byte numbers, and a possibly empty string. */
export function encodeMeta(record: MetaRecord): Buffer {
  switch (record.kind) {
    case "hardState":
      return encode(TYPES.hardState, [record.hardState.term, record.hardState.vote]);
    case "checkpoint": {
      const { hardState, start, last, announced, owner } = record.checkpoint;
      const install = announced ?? { index: -1, term: 0 };
      const numbers = [hardState.term, hardState.vote, start.index, start.term, last];
      return encode(
        TYPES.checkpoint,
        [...numbers, install.index, install.term, Number(record.isReset), record.segmentBytes],
        owner,
      );
    }
    case "cut":
      return encode(TYPES.cut, [record.start.index, record.start.term]);
    case "owner":
      return encode(TYPES.owner, [], record.owner);
    case "announced":
      return encode(TYPES.announced, [record.position.index, record.position.term]);
    case "end":
      return encode(TYPES.end, [record.nextBytes]);
    case "closed":
      return encode(TYPES.closed, []);
  }
}

function encode(type: number, numbers: readonly number[], text = ""): Buffer {
  const bytes = Buffer.alloc(1 + 8 * numbers.length + 1 + text.length);
  bytes[0] = type;
  for (const [at, number] of numbers.entries()) bytes.writeDoubleLE(number, 1 + 8 * at);
  bytes[1 + 8 * numbers.length] = text.length;
  bytes.write(text, 2 + 8 * numbers.length, "latin1");
  return bytes;
}

/**
 * Parses the records in a group's verified body. An entry's `at` is its offset in the body.
 * @throws CorruptData if a record is unknown to this version.
 */
export function* readRecords(body: Buffer): Generator<LogRecord> {
  for (let at = 0; at < body.length;) {
    if (body[at] === TYPES.entry) {
      const entry = readEntry(body, at);
      const bytes = ENTRY_HEADER_BYTES + entry.data.length;
      yield { kind: "entry", entry, at, bytes };
      at += bytes;
    } else {
      const record = decodeMeta(body, at);
      yield record;
      at += encodeMeta(record).length;
    }
  }
}

function decodeMeta(body: Buffer, at: number): MetaRecord {
  const number = (place: number): number => body.readDoubleLE(at + 1 + 8 * place);
  const position = (place: number): LogPosition => ({ index: number(place), term: number(place + 1) });
  const text = (numbers: number): string => {
    const from = at + 2 + 8 * numbers;
    return body.toString("latin1", from, from + (body[from - 1] ?? 0));
  };
  switch (body[at]) {
    case TYPES.hardState:
      return { kind: "hardState", hardState: { term: number(0), vote: number(1) } };
    case TYPES.checkpoint: {
      const hardState = { term: number(0), vote: number(1) };
      const announced = number(5) === -1 ? undefined : position(5);
      const checkpoint = { hardState, start: position(2), last: number(4), announced, owner: text(9) };
      return { kind: "checkpoint", checkpoint, isReset: number(7) === 1, segmentBytes: number(8) };
    }
    case TYPES.cut:
      return { kind: "cut", start: position(0) };
    case TYPES.owner:
      return { kind: "owner", owner: text(0) };
    case TYPES.announced:
      return { kind: "announced", position: position(0) };
    case TYPES.end:
      return { kind: "end", nextBytes: number(0) };
    case TYPES.closed:
      return { kind: "closed" };
    default:
      throw new CorruptData(`holds a record of unknown type ${body[at]}`);
  }
}
