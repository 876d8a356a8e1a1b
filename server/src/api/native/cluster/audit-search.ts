import { type FileHandle, open } from "node:fs/promises";
import type { JsonObject } from "@bufbuild/protobuf";
import { bounds } from "../../../bounds.ts";
import { RequestError } from "../../../operations/errors.ts";

/** Maximum bytes per file read and per page. A full page takes tens of milliseconds, in several steps. */
const STEP_BYTES = 262_144;
const READ_BYTES_MAX = 4_194_304;
/** Maximum records per page. */
const RECORDS_MAX = 100;

/** Records of a node's audit log, newest first. */
export interface AuditPage {
  /** Whether the node writes its audit log to a file. */
  readonly kept: boolean;
  readonly records: JsonObject[];
  /** The cursor of the next page; "" after the last. */
  readonly next: string;
  /** The time of the oldest record that was searched; "" for none. */
  readonly searchedTo: string;
}

/** A place in the log. A rotation gives its file a higher number, so the file is known by its inode. */
interface Place {
  /** 0 for the current file, 1 for the newest rotated one. */
  readonly number: number;
  readonly inode: bigint;
  readonly end: number;
}

/**
 * Searches the audit log `log`, backwards from `cursor`, or from its end for "". `select` returns the result for
 * a record, or undefined to skip it. Lines that do not match `pattern` are skipped without being parsed.
 * @throws RequestError
 */
export async function searchAuditLog(
  log: string,
  cursor: string,
  select: (record: JsonObject) => JsonObject | undefined,
  pattern = /^/,
): Promise<AuditPage> {
  if (log === "" || log === "-") return { kept: false, records: [], next: "", searchedTo: "" };
  const found = await openAt(log, cursor === "" ? undefined : placeOf(cursor));
  if (found === undefined) return { kept: true, records: [], next: "", searchedTo: "" };
  await using file = found.file;
  const records: JsonObject[] = [];
  let searchedTo = "";
  let { end } = found;
  while (end > 0 && found.end - end < READ_BYTES_MAX && records.length < RECORDS_MAX) {
    const { bytes, from } = await linesBefore(file, end);
    for (const { text, at } of matchingLines(bytes, pattern)) {
      end = from + at;
      const record = recordIn(text);
      if (typeof record?.time === "string") searchedTo = record.time;
      const selected = record && select(record);
      if (selected !== undefined) records.push(selected);
      if (records.length === RECORDS_MAX) break;
    }
  }
  const isLast = end === 0 && !(await hasOlder(log, { ...found, end }));
  return { kept: true, records, next: isLast ? "" : `${found.number}:${found.inode}:${end}`, searchedTo };
}

async function hasOlder(log: string, place: Place): Promise<boolean> {
  await using file = (await openAt(log, place))?.file;
  return file !== undefined;
}

function placeOf(cursor: string): Place {
  const [, number, inode, end] = /^(\d{1,2}):(\d{1,20}):(\d{1,15})$/.exec(cursor) ?? [];
  if (inode === undefined)
    throw new RequestError("INVALID_ARGUMENT", "the cursor is not from a page of the audit log");
  return { number: Number(number), inode: BigInt(inode), end: Number(end) };
}

/** Opens the file with the newest record before `place`. Undefined if there is none, or it was rotated away. */
async function openAt(
  log: string,
  place: Place | undefined,
): Promise<(Place & { readonly file: FileHandle }) | undefined> {
  let isPassed = place === undefined;
  // A missing file does not end the log: a rotation may be under way.
  for (let number = place?.number ?? 0; number <= bounds.auditFilesKept; number++) {
    const file = await openIfPresent(number === 0 ? log : `${log}.${number}`);
    if (file === undefined) continue;
    const { ino: inode, size } = await file.stat({ bigint: true });
    const isAtPlace = inode === place?.inode;
    isPassed ||= isAtPlace;
    const end = isAtPlace ? Math.min(place.end, Number(size)) : Number(size);
    if (isPassed && end > 0) return { file, number, inode, end };
    await file.close();
  }
  return undefined;
}

async function openIfPresent(path: string): Promise<FileHandle | undefined> {
  try {
    return await open(path);
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw new RequestError("UNAVAILABLE", `the audit log cannot be read: ${(thrown as Error).message}`);
  }
}

function recordIn(line: string): JsonObject | undefined {
  try {
    return line.startsWith("{") ? JSON.parse(line) : undefined;
  } catch {
    // The file may begin or end with a part of a line.
    return undefined;
  }
}

/** Reads the complete lines among the `STEP_BYTES` before the offset `end`, or more for a longer line. */
async function linesBefore(file: FileHandle, end: number): Promise<{ bytes: Buffer; from: number }> {
  for (let length = STEP_BYTES; ; length *= 2) {
    const from = Math.max(0, end - length);
    const bytes = Buffer.alloc(end - from);
    await file.read(bytes, 0, bytes.length, from);
    // No record is longer than the writer's queue.
    if (from === 0 || length > bounds.auditWaitingBytesMax) return { bytes, from };
    const begin = bytes.subarray(0, -1).indexOf("\n") + 1;
    if (begin > 0) return { bytes: bytes.subarray(begin), from: from + begin };
  }
}

/**
 * Yields the lines that match, with their offsets, from the last to the first. The first line is always
 * included, because it tells how far the search has come.
 */
function* matchingLines(bytes: Buffer, pattern: RegExp): Generator<{ text: string; at: number }> {
  // In Latin-1, the index of a character is the offset of its byte.
  const text = bytes.toString("latin1");
  let end = pattern.test(text) ? text.length : text.indexOf("\n") + 1 || text.length;
  while (end > 0) {
    // The line feed at `end - 1` ends the line.
    const at = end < 2 ? 0 : text.lastIndexOf("\n", end - 2) + 1;
    if (at === 0 || pattern.test(text.slice(at, end))) yield { text: bytes.toString("utf8", at, end), at };
    end = at;
  }
}
