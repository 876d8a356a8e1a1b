import {
  type ExportedValue,
  type ExportRecord,
  exportMetadata,
  exportRecord,
  exportValue,
} from "@quorate/common/backup/exported-key";
import { decodeValue } from "@quorate/common/text-encoding";
import type { Entry } from "@quorate/sdk";
import { escapeLine, printable } from "./control-characters.js";
import { count } from "./quantity.js";
import { fieldLines } from "./table.js";

/** Converts an entry to its JSON representation. */
export function entryJson(entry: Entry): ExportRecord {
  return exportRecord(entry.path, valueJson(entry.value), entry);
}

/** Converts an entry to JSON, including the value only if `withValue` is set. */
export function keyJson(entry: Entry, withValue: boolean): object {
  return withValue ? entryJson(entry) : { key: entry.path, ...exportMetadata(entry) };
}

/** Returns the JSON field for the author of a change, or an empty object if the author is unknown. */
export function userJson(user: string): { readonly user?: string } {
  return user === "" ? {} : { user };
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
  return fieldLines([
    ["key", path],
    ["value", valueLine(value)],
    ["size", count(value.byteLength, "byte")],
    ["created", `revision ${createRevision}`],
    ["modified", `revision ${modRevision}, version ${version}`],
    ...(user === "" ? [] : [["by", user] as const]),
    ["lease", lease === 0 ? "none" : String(entry.exactLease ?? lease)],
  ]);
}

/** The note for `--previous`, or etcdctl's `--prev-kv`, in a format that does not show the value. */
export const PREVIOUS_NOTE = "note: text output omits the previous value; add --output json to see it";
