import {
  type ExportedKey,
  exportRecord,
  exportValue,
  parseExportRecord,
} from "@quorate/common/backup/exported-key";
import { parseObject } from "@quorate/common/json";
import { type Entry, numberOf, timeOf } from "../api/messages.js";
import { bytesOf } from "./value.js";

/** An entry's lease, in the form that an export has. */
export function leaseOf({ leaseId }: Pick<Entry, "leaseId">): number | `${bigint}` {
  const id = BigInt(leaseId ?? 0);
  return id >= 0n && Number.isSafeInteger(Number(id)) ? Number(id) : `${id}`;
}

/** The fields that an export adds for a leased key. */
export interface LeaseFields {
  /** The history ID of the cluster. */
  readonly history?: string | undefined;
  /** For a key with a TTL, the time that it has left. */
  readonly remainingMs?: number | undefined;
}

/** Formats an entry as one line of `quorate export` output. */
export function lineOf({ path, value = "", user = "", ...entry }: Entry, leased: LeaseFields = {}): string {
  const record = exportRecord(
    path,
    exportValue(bytesOf(value), () => value),
    {
      createRevision: numberOf(entry.createRevision),
      modRevision: numberOf(entry.modRevision),
      version: numberOf(entry.version),
      lease: leaseOf(entry),
      user,
      timeMs: timeOf(entry),
      ttlMs: numberOf(entry.ttlMs) || undefined,
      ...(entry.queued === true && { queued: true }),
    },
  );
  return `${JSON.stringify({ ...record, ...leased })}\n`;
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
