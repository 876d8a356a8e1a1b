// One key as a line of JSON, in exports and in backups.
import { isoTime } from "../iso-time.ts";
import { decodeValue } from "../text-encoding.ts";

/** A value in JSON: text if it is valid UTF-8, otherwise base64. */
export interface ExportedValue {
  readonly value: string;
  readonly encoding?: "base64";
}

/** The metadata of a key in JSON. */
export interface ExportedMetadata {
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  /** The lease ID, or 0 if the key has no lease. A decimal string if it is negative or above 2^53 - 1. */
  readonly lease: number | `${bigint}`;
  /** The user who wrote this version; absent if unknown. */
  readonly user?: string;
  /** When it was written, in ISO 8601; absent if unknown. */
  readonly time?: string;
  /** For a key that was put with a TTL, the milliseconds that it had to live at that time. */
  readonly ttlMs?: number | undefined;
  /** For such a key, the milliseconds that it had left when it was read; 0 if it had expired. */
  readonly remainingMs?: number | undefined;
  /** Set on a lock queue entry whose current lease differs from the lease ID in its key. */
  readonly queued?: true;
}

/** The metadata of a key, as an entry has it. */
export interface EntryMetadata extends Omit<ExportedMetadata, "time"> {
  readonly exactLease?: `${bigint}`;
  readonly timeMs?: number | undefined;
}

/** One line of an export. */
export interface ExportRecord extends ExportedValue, ExportedMetadata {
  readonly key: string;
}

/** Encodes a value. `toBase64` is a parameter because Node.js and browsers share no fast encoder. */
export function exportValue(bytes: Uint8Array, toBase64: (bytes: Uint8Array) => string): ExportedValue {
  const text = decodeValue(bytes);
  return text === undefined ? { value: toBase64(bytes), encoding: "base64" } : { value: text };
}

/** Selects the metadata fields of an entry. */
export function exportMetadata(entry: EntryMetadata): ExportedMetadata {
  const { createRevision, modRevision, version, lease, user = "" } = entry;
  const time = isoTime(entry.timeMs);
  return {
    createRevision,
    modRevision,
    version,
    lease: entry.exactLease ?? lease,
    ...(user === "" ? {} : { user }),
    ...(time !== null && { time }),
    ...(entry.ttlMs !== undefined && { ttlMs: entry.ttlMs }),
    ...(entry.remainingMs !== undefined && { remainingMs: entry.remainingMs }),
    ...(entry.queued && { queued: true }),
  };
}

/** Builds a key's export record, with the fields in the standard order. */
export function exportRecord(key: string, value: ExportedValue, metadata: EntryMetadata): ExportRecord {
  return { key, ...value, ...exportMetadata(metadata) };
}

/**
 * Builds the record of a key in an export of the cluster `history`. A bare one has no revisions, but still says
 * what ends the key.
 */
export function recordInExport(
  key: string,
  value: ExportedValue,
  entry: EntryMetadata,
  { history, isBare = false }: { readonly history: string | undefined; readonly isBare?: boolean },
): object {
  const { lease, exactLease = lease, ttlMs, remainingMs = ttlMs } = entry;
  if (!isBare) return Object.assign(exportRecord(key, value, entry), lease !== 0 && { history });
  if (remainingMs !== undefined) return { key, ...value, remainingMs };
  return { key, ...value, ...(lease !== 0 && { lease: exactLease }) };
}

/** Where a key was exported from. */
export interface KeyOrigin extends Pick<ExportedMetadata, "createRevision" | "lease" | "queued"> {
  /** The history ID of the cluster, in which the lease's ID is valid. Only leased keys have it. */
  readonly history?: string;
}

/** The fields of a record that an import uses. */
export interface ImportRecord extends ExportedValue {
  readonly key: string;
  /** Whether the key was attached to a lease. */
  readonly leased: boolean;
  /** Absent if the record has no revisions, like one that was written by hand. */
  readonly origin?: KeyOrigin | undefined;
  /** For a key that was put with a TTL, the time that it had left, or the whole TTL if that is unknown; 0 if it had expired. */
  readonly remainingMs?: number | undefined;
}

/** A key as an export has it, with its value decoded. */
export interface ExportedKey extends Omit<ImportRecord, "value" | "encoding"> {
  readonly value: Uint8Array;
}

/** Returns what an export of the cluster `history` would say of an entry. */
export function exportedKeyOf(
  entry: EntryMetadata & { readonly path: string; readonly value: Uint8Array },
  history: string | undefined,
): ExportedKey {
  const {
    path: key,
    value,
    createRevision,
    lease,
    exactLease = lease,
    queued,
    ttlMs,
    remainingMs = ttlMs,
  } = entry;
  const origin = originOf({ createRevision, lease: exactLease, queued, history });
  return { key, value, leased: lease !== 0, origin, remainingMs };
}

function originOf(fields: Readonly<Record<string, unknown>>): KeyOrigin | undefined {
  const { createRevision, lease, queued, history } = fields;
  if (typeof createRevision !== "number" || !isLeaseId(lease)) return undefined;
  return {
    createRevision,
    lease,
    ...(queued === true && { queued }),
    ...(typeof history === "string" && { history }),
  };
}

function isLeaseId(lease: unknown): lease is ExportedMetadata["lease"] {
  return typeof lease === "string" ? /^-?\d+$/.test(lease) : Number.isSafeInteger(lease);
}

/** Validates a parsed line. A returned `problem` is worded to follow a prefix such as "line 3". */
export function parseExportRecord(record: unknown): ImportRecord | { readonly problem: string } {
  if (typeof record !== "object" || record === null) return { problem: "is not an object" };
  const fields: Readonly<Record<string, unknown>> = { ...record };
  const { key, value, encoding, lease = 0, ttlMs, remainingMs = ttlMs } = fields;
  if (typeof key === "string" && (typeof value === "number" || typeof value === "boolean"))
    return { problem: `has the value ${value}, which is not a string: write it in quotes` };
  if (typeof key !== "string" || typeof value !== "string") return { problem: "has no key and value" };
  if (remainingMs !== undefined && !(typeof remainingMs === "number" && remainingMs >= 0))
    return { problem: "has a remainingMs or ttlMs that is not a number of milliseconds" };
  const leased = (lease !== 0 && lease !== "0") || remainingMs !== undefined;
  const parsed = { key, value, leased, origin: originOf(fields), remainingMs };
  if (encoding === undefined) return parsed;
  if (encoding !== "base64") return { problem: "has an unknown encoding" };
  try {
    // Unlike Buffer.from, atob rejects invalid characters.
    atob(value);
  } catch {
    return { problem: "has a value that is not valid base64" };
  }
  return { ...parsed, encoding };
}
