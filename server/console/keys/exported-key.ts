import { exportRecord, exportValue, parseExportRecord } from "@quorate/common/backup/exported-key";
import { parseObject } from "@quorate/common/json";
import { type Entry, numberOf } from "../api/messages.js";
import { bytesOf, fieldOf } from "./value.js";

/** One key in an export file. */
export interface ExportedKey {
  readonly path: string;
  /** In base64. */
  readonly value: string;
  /** Whether the key was attached to a lease. */
  readonly isLeased: boolean;
}

function leaseOf(id: bigint): number | `${bigint}` {
  return id >= 0n && Number.isSafeInteger(Number(id)) ? Number(id) : `${id}`;
}

/** Formats an entry as one line of `quorate export` output. */
export function lineOf({ path, value = "", user = "", ...entry }: Entry): string {
  const record = exportRecord(
    path,
    exportValue(bytesOf(value), () => value),
    {
      createRevision: numberOf(entry.createRevision),
      modRevision: numberOf(entry.modRevision),
      version: numberOf(entry.version),
      lease: leaseOf(BigInt(entry.leaseId ?? 0)),
      user,
    },
  );
  return `${JSON.stringify(record)}\n`;
}

/** Parses an export. The last of duplicate keys wins. Throws an Error that names the first invalid line. */
export function exportedKeys(text: string): ExportedKey[] {
  const keys = new Map<string, ExportedKey>();
  for (const [at, line] of text.split("\n").entries()) {
    if (line.trim() === "") continue;
    const key = keyIn(line);
    if (key === undefined) {
      throw new Error(
        `The file is not in the format of \`quorate export\`: see line ${at + 1}. For YAML, use \`quorate import\`.`,
      );
    }
    keys.set(key.path, key);
  }
  return [...keys.values()];
}

function keyIn(line: string): ExportedKey | undefined {
  const record = parseExportRecord(parseObject(line));
  if ("problem" in record) return undefined;
  const { key, value, encoding, leased } = record;
  return { path: key, value: encoding === undefined ? fieldOf(value) : btoa(atob(value)), isLeased: leased };
}
