import {
  type EntryMetadata,
  type ExportedKey,
  exportValue,
  parseExportRecord,
  recordInExport,
} from "#common/backup/exported-key";
import { parseObject } from "#common/json";
import { type Entry, numberOf, timeOf } from "../api/messages.ts";
import { bytesOf } from "./value.ts";

/** An entry's lease, in the form that an export has. */
export function leaseOf({ leaseId }: Pick<Entry, "leaseId">): number | `${bigint}` {
  const id = BigInt(leaseId ?? 0);
  return id >= 0n && Number.isSafeInteger(Number(id)) ? Number(id) : `${id}`;
}

/** An entry in the form that the rules of exports and copies take. */
export function decoded({
  path,
  value = "",
  user = "",
  ...entry
}: Entry): EntryMetadata & { path: string; value: Uint8Array } {
  return {
    path,
    value: bytesOf(value),
    createRevision: numberOf(entry.createRevision),
    modRevision: numberOf(entry.modRevision),
    version: numberOf(entry.version),
    lease: leaseOf(entry),
    user,
    timeMs: timeOf(entry),
    ttlMs: numberOf(entry.ttlMs) || undefined,
    remainingMs: entry.remainingMs === undefined ? undefined : numberOf(entry.remainingMs),
    ...(entry.queued === true && { queued: true }),
  };
}

/** Formats an entry of the cluster `history` as one line of `quorate export` output. */
export function lineOf(entry: Entry, history?: string): string {
  const fields = decoded(entry);
  const value = exportValue(fields.value, () => entry.value ?? "");
  return `${JSON.stringify(recordInExport(entry.path, value, fields, { history }))}\n`;
}

/** Parses an export. The last of duplicate keys wins. Throws an Error that names the first invalid line. */
export function exportedKeys(text: string): ExportedKey[] {
  const keys = new Map<string, ExportedKey>();
  for (const [at, line] of text.split("\n").entries()) {
    if (line.trim() === "") continue;
    const record = parseExportRecord(parseObject(line));
    if ("problem" in record) {
      throw new Error(
        `The file is not in the format of \`quorate export\`: see line ${at + 1}. For YAML, use \`quorate import\`.`,
      );
    }
    const { value, encoding, ...rest } = record;
    const bytes = encoding === undefined ? new TextEncoder().encode(value) : bytesOf(value);
    keys.set(rest.key, { ...rest, value: bytes });
  }
  return [...keys.values()];
}
