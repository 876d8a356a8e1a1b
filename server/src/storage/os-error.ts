import { CorruptData, UnusableDataDirectory } from "./errors.ts";

/** Categories of operating system errors, grouped by remedy. */
export type OsErrorKind =
  | "full"
  | "quota"
  | "permission"
  | "readOnly"
  | "openFiles"
  | "fileSize"
  | "locked"
  | "unopened"
  | "gone"
  | "memory"
  | "temporary"
  | "device";

/**
 * Maps Node.js and SQLite error codes to categories. SQLite codes match by prefix, since extended codes only
 * add the location. Unlisted codes do not count as system errors: SQLITE_CORRUPT and SQLITE_NOTADB mean
 * corruption, and ENOENT means that a file was removed.
 */
const KINDS: readonly (readonly [code: string, kind: OsErrorKind])[] = [
  ["ENOSPC", "full"],
  ["SQLITE_FULL", "full"],
  // SQLite reports this code when the write-ahead log's index file cannot grow, which usually means a full
  // disk.
  ["SQLITE_IOERR_SHMSIZE", "full"],
  ["EDQUOT", "quota"],
  ["EACCES", "permission"],
  ["EPERM", "permission"],
  ["SQLITE_PERM", "permission"],
  ["SQLITE_AUTH", "permission"],
  ["EROFS", "readOnly"],
  ["SQLITE_READONLY", "readOnly"],
  ["EMFILE", "openFiles"],
  ["ENFILE", "openFiles"],
  ["EFBIG", "fileSize"],
  ["EBUSY", "locked"],
  ["EAGAIN", "locked"],
  ["ENOLCK", "locked"],
  ["SQLITE_BUSY", "locked"],
  ["SQLITE_LOCKED", "locked"],
  ["SQLITE_CANTOPEN", "unopened"],
  ["ESTALE", "gone"],
  ["ENODEV", "gone"],
  ["ENXIO", "gone"],
  ["ENOMEM", "memory"],
  ["SQLITE_NOMEM", "memory"],
  ["SQLITE_IOERR_NOMEM", "memory"],
  // No temporary directory is writable. This is independent of the data directory.
  ["SQLITE_IOERR_GETTEMPPATH", "temporary"],
  ["EIO", "device"],
  ["SQLITE_IOERR", "device"],
];

/** SQLite reports these as I/O errors, but they mean that the disk returned corrupt data. */
const DAMAGE = /^SQLITE_IOERR_(?:SHORT_READ|DATA)/;

/** An operating system error and its category. */
export interface OsError {
  readonly kind: OsErrorKind;
  readonly cause: Error;
}

/** Errors that already say what is wrong and what to do, whatever caused them. */
const PLAIN = [UnusableDataDirectory, CorruptData];

/** Finds the operating system error in an error's chain of causes; undefined if there is none. */
export function findOsError(error: unknown): OsError | undefined {
  for (let each = error; each instanceof Error; each = each.cause) {
    if (PLAIN.some((plain) => each instanceof plain)) return undefined;
    const code = "code" in each && typeof each.code === "string" ? each.code : "";
    const kind = DAMAGE.test(code) ? undefined : kindOf(code);
    if (kind !== undefined) return { kind, cause: each };
  }
  return undefined;
}

/**
 * Classifies an error code by its longest match, so that SQLITE_IOERR_NOMEM is not treated as a disk error.
 */
function kindOf(code: string): OsErrorKind | undefined {
  let found: readonly [code: string, kind: OsErrorKind] | undefined;
  for (const each of KINDS) {
    const fits = each[0] === code || (each[0].startsWith("SQLITE_") && code.startsWith(`${each[0]}_`));
    if (fits && each[0].length > (found?.[0].length ?? 0)) found = each;
  }
  return found?.[1];
}
