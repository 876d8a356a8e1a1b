import { open, stat } from "node:fs/promises";
import type { JsonObject } from "@bufbuild/protobuf";
import { RequestError } from "../../operations/errors.js";
import { numberIn, objectIn, textIn } from "./json-request.js";

/** Maximum bytes per file read and per response. A full response takes tens of milliseconds. */
const STEP_BYTES = 262_144;
const READ_BYTES_MAX = 4_194_304;
/** Maximum records per response. */
const RECORDS_MAX = 100;

/**
 * Returns this node's audit records, newest first, whose named fields contain the given texts. `file` and
 * `end` are the cursor of the next page; file 1 is the newest rotated file.
 */
export async function auditRecords(log: string, request: JsonObject): Promise<JsonObject> {
  if (log === "" || log === "-") return { kept: false, records: [] };
  const wanted = Object.entries(objectIn(request.filter ?? {})).map(
    ([field, text]) => [field, textIn(text, field).toLowerCase()] as const,
  );
  const records: JsonObject[] = [];
  let file = numberIn(request.file, "file");
  let end = request.end === undefined ? undefined : numberIn(request.end, "end");
  for (let bytes = 0; bytes < READ_BYTES_MAX;) {
    const path = file === 0 ? log : `${log}.${file}`;
    end ??= await sizeOf(path);
    if (end === undefined) return { kept: true, records };
    if (end === 0) {
      [file, end] = [file + 1, undefined];
      continue;
    }
    const lines = await linesBefore(path, end);
    bytes += STEP_BYTES;
    for (const { text, at } of lines) {
      end = at;
      const record = recordIn(text);
      if (record !== undefined && wanted.every(([field, part]) => holds(record[field], part))) {
        records.push(record);
      }
      if (records.length === RECORDS_MAX) return { kept: true, records, next: { file, end } };
    }
  }
  return { kept: true, records, next: { file, end: end ?? 0 } };
}

function holds(value: unknown, part: string): boolean {
  const text = typeof value === "string" ? value : JSON.stringify(value ?? "");
  return text.toLowerCase().includes(part);
}

function recordIn(line: string): JsonObject | undefined {
  try {
    return objectIn(JSON.parse(line));
  } catch {
    // The file may begin or end with a part of a line.
    return undefined;
  }
}

interface Line {
  readonly text: string;
  /** The line's offset in the file. */
  readonly at: number;
}

/** Reads up to `STEP_BYTES` before the offset `end`, and returns the complete lines in reverse order. */
async function linesBefore(path: string, end: number): Promise<Line[]> {
  const from = Math.max(0, end - STEP_BYTES);
  const bytes = Buffer.alloc(end - from);
  const file = await open(path);
  try {
    await file.read(bytes, 0, bytes.length, from);
  } finally {
    await file.close();
  }
  const lines: Line[] = [];
  let last = bytes.length;
  while (last > 0) {
    // The line feed at `last - 1` ends the line.
    const begin = last < 2 ? 0 : bytes.lastIndexOf(0x0a, last - 2) + 1;
    // A line that starts before this chunk is left for the next read, unless it is longer than a chunk.
    if (begin === 0 && from > 0 && lines.length > 0) break;
    lines.push({ text: bytes.toString("utf8", begin, last), at: from + begin });
    last = begin;
  }
  return lines;
}

async function sizeOf(path: string): Promise<number | undefined> {
  try {
    return (await stat(path)).size;
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw new RequestError("UNAVAILABLE", `the audit log cannot be read: ${(thrown as Error).message}`);
  }
}
