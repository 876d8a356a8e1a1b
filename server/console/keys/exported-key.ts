import { exportRecord, exportValue, parseExportRecord } from "@quorate/common/backup/exported-key";
import { parseObject } from "@quorate/common/json";
import { isRecipeState } from "@quorate/common/recipes/recipe-state";
import { type Entry, numberOf, timeOf } from "../api/messages.js";
import { bytesOf, fieldOf } from "./value.js";

/** One key in an export file. */
export interface ExportedKey {
  readonly path: string;
  /** In base64. */
  readonly value: string;
  /** For a key with a TTL, the time that it had left. */
  readonly ttlMs: number | undefined;
  /** Whether the key cannot return, because it was attached to a lease that is not its own, or had expired. */
  readonly isLeased: boolean;
  /** Whether it is the state of a recipe, such as a message. */
  readonly isState: boolean;
  /** False for a record that was written by hand, or exported with `--bare`. */
  readonly hasRevisions: boolean;
}

function leaseOf(id: bigint): number | `${bigint}` {
  return id >= 0n && Number.isSafeInteger(Number(id)) ? Number(id) : `${id}`;
}

/** Formats an entry as one line of `quorate export` output. `remainingMs` is for a key with a TTL. */
export function lineOf({ path, value = "", user = "", ...entry }: Entry, remainingMs?: number): string {
  const record = exportRecord(
    path,
    exportValue(bytesOf(value), () => value),
    {
      createRevision: numberOf(entry.createRevision),
      modRevision: numberOf(entry.modRevision),
      version: numberOf(entry.version),
      lease: leaseOf(BigInt(entry.leaseId ?? 0)),
      user,
      timeMs: timeOf(entry),
      ttlMs: numberOf(entry.ttlMs) || undefined,
    },
  );
  return `${JSON.stringify({ ...record, remainingMs })}\n`;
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
  const { key: path, value, encoding, leased, remainingMs = 0 } = record;
  return {
    path,
    value: encoding === undefined ? fieldOf(value) : btoa(atob(value)),
    ttlMs: Math.ceil(remainingMs) || undefined,
    isLeased: leased && remainingMs === 0,
    isState: isRecipeState({ path, createRevision: 0, lease: 0 }, value),
    hasRevisions: record.origin !== undefined,
  };
}
