// A backup is gzipped JSON lines: a header, the records of `auth-records.ts`, the records of
// `exported-key.ts`, and a trailer with a checksum of all earlier lines.
import { createHash } from "node:crypto";
import { parseObject } from "../json.ts";

const FORMAT_VERSION = 2;
/** Releases up to 0.7.0 give this version to a backup without users. It has the same layout. */
const FORMAT_VERSION_WITHOUT_USERS = 1;

/** The text with which the header's list of leases begins. Releases that did not save leases have none. */
export const LEASES_START = ',"leases":[';

/** The first line of a backup, without its list of leases, which is never held in memory whole. */
export interface BackupHeader {
  /** The format version. */
  readonly quorateBackup: number;
  /** The creation time, in ISO 8601. */
  readonly created: string;
  /** The revision at which all keys were read, and the ID of its history. */
  readonly revision: number;
  readonly history: string | null;
  readonly quotas: readonly { readonly path: string; readonly keysMax: number; readonly bytesMax: number }[];
  /** The history IDs that the cluster continued, the latest first. Absent up to 0.7.0. */
  readonly continues?: readonly string[];
  /** Present if a user who is not an administrator has saved only what that user may read. */
  readonly partial?: true;
  /** Absent in backups from versions that did not support authentication. */
  readonly auth?: {
    readonly enabled: boolean;
    /** Whether the backup includes users, roles, passwords and tokens. */
    readonly isSaved: boolean;
  };
}

/** A lease in the header. Sessions are not saved. */
export interface BackupLease {
  /** The lease ID, as a decimal string if it is negative or above 2^53 - 1. */
  readonly id: number | `${bigint}`;
  readonly ttlMs: number;
  readonly remainingMs: number;
  /** The user who owns the lease, or "" if it has no owner. */
  readonly user: string;
  /** Present if a put with a TTL has created the lease. */
  readonly endsWithKeys?: boolean;
}

/** Builds a header. */
export function backupHeader(
  fields: Omit<BackupHeader, "quorateBackup" | "auth">,
  auth: Required<BackupHeader>["auth"],
): BackupHeader {
  return { quorateBackup: FORMAT_VERSION, ...fields, auth };
}

/** Generates the first line in pieces, one for each page of leases. */
export async function* generateHeaderLine(
  header: BackupHeader,
  pages: AsyncIterable<readonly BackupLease[]>,
): AsyncGenerator<string> {
  yield JSON.stringify(header).slice(0, -1) + LEASES_START;
  let separator = "";
  for await (const page of pages) {
    if (page.length === 0) continue;
    yield separator + JSON.stringify(page).slice(1, -1);
    separator = ",";
  }
  yield "]}\n";
}

/** Parses the first line without its leases; undefined if it is not a header of a supported version. */
export function parseBackupHeader(line: string): BackupHeader | undefined {
  const fields = parseObject(line);
  const { quorateBackup } = fields;
  if (quorateBackup !== FORMAT_VERSION && quorateBackup !== FORMAT_VERSION_WITHOUT_USERS) return undefined;
  return { revision: 0, history: null, created: "", quotas: [], ...fields, quorateBackup };
}

/** The last line of a backup, which reveals truncation and corruption. */
export interface BackupTrailer {
  readonly keys: number;
  /** The hash of all earlier lines, in hexadecimal. */
  readonly sha256: string;
}

/** Parses a trailer; undefined for any other line. */
export function parseBackupTrailer(line: string): BackupTrailer | undefined {
  const { keys, sha256 } = parseObject(line);
  if (keys === undefined || sha256 === undefined) return undefined;
  return { keys: Number(keys), sha256: String(sha256) };
}

/** The running checksum of a backup that is being written or read. */
export class BackupChecksum {
  readonly #hash = createHash("sha256");

  /** Adds text, including its line feeds, and returns it. */
  add(text: string): string {
    this.#hash.update(text);
    return text;
  }

  /** Finishes the checksum and returns the last line. */
  trailerLine(keys: number): string {
    const trailer: BackupTrailer = { keys, sha256: this.#hash.digest("hex") };
    return `${JSON.stringify(trailer)}\n`;
  }

  /** Finishes the checksum and compares it, and the number of keys read, with a trailer. */
  matches(trailer: BackupTrailer, keys: number): boolean {
    return trailer.keys === keys && trailer.sha256 === this.#hash.digest("hex");
  }
}
