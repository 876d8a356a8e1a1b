import {
  type ExportedValue,
  type ExportRecord,
  exportMetadata,
  exportRecord,
  exportValue,
} from "#common/backup/exported-key";
import { isoTime } from "#common/iso-time";
import { decodeValue } from "#common/text-encoding";
import type { Entry } from "#sdk";
import { escapeLine, printable } from "./control-characters.ts";
import { count, span } from "./quantity.ts";
import { fieldLines } from "./table.ts";

/** Converts an entry to its JSON representation. */
export function entryJson(entry: Entry): ExportRecord {
  return exportRecord(entry.path, valueJson(entry.value), entry);
}

/** Converts an entry to JSON, including the value only if `withValue` is set. */
export function keyJson(entry: Entry, withValue: boolean): object {
  return withValue ? entryJson(entry) : { key: entry.path, ...exportMetadata(entry) };
}

/** Returns the JSON fields for the author and the time of a change, as far as they are known. */
export function changeJson({
  user,
  timeMs,
}: Pick<Entry, "user" | "timeMs">): Pick<ExportRecord, "user" | "time"> {
  const time = isoTime(timeMs);
  return { ...(user !== "" && { user }), ...(time !== null && { time }) };
}

/** Converts a value to its JSON representation. */
export function valueJson(value: Uint8Array): ExportedValue {
  return exportValue(value, (bytes) => Buffer.from(bytes).toString("base64"));
}

/** Formats a value on one line: text with control characters escaped, or the size of a binary value. */
export function valueLine(value: Uint8Array): string {
  const text = decodeValue(value);
  if (text === undefined) return `(${count(value.byteLength, "byte")}, binary)`;
  return escapeLine(text);
}

/**
 * Formats a value for a terminal, with a trailing newline and with control characters other than whitespace
 * escaped. Returns undefined for binary values.
 */
export function valueOnScreen(value: Uint8Array): string | undefined {
  const text = decodeValue(value);
  return text === undefined ? undefined : printable(text.endsWith("\n") ? text : `${text}\n`);
}

/** Formats an entry and its metadata, one field per line. */
export function entryFields(entry: Entry): string {
  const { path, createRevision, modRevision, version, lease, user, value } = entry;
  const time = isoTime(entry.timeMs);
  return fieldLines([
    ["key", path],
    ["value", valueLine(value)],
    ["size", count(value.byteLength, "byte")],
    ["created", `revision ${createRevision}`],
    ["modified", `revision ${modRevision}, version ${version}`],
    ...(time === null ? [] : [["at", time] as const]),
    ...(user === "" ? [] : [["by", user] as const]),
    ...(entry.ttlMs === undefined ? [] : [["ttl", span(entry.ttlMs)] as const]),
    ...(entry.remainingMs === undefined ? [] : [["remaining", span(entry.remainingMs)] as const]),
    ["lease", lease === 0 ? "none" : String(entry.exactLease ?? lease)],
  ]);
}

/** The note for `--previous`, or etcdctl's `--prev-kv`, in a format that does not show the value. */
export const PREVIOUS_NOTE = "note: text output omits the previous value; add --output json to see it";
