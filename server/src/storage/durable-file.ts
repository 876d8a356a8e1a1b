import { closeSync, fsyncSync, openSync, rmSync, writeFileSync } from "node:fs";
import { replaceFile } from "#common/replace-file";
import { findOsError } from "./os-error.ts";

/** Windows cannot, so only servers whose data is temporary run there; see `requireDiskSupport`. */
export const canSyncDirectories = process.platform !== "win32";

/**
 * Replaces a file atomically: after a crash it has the old text or the new one, and once this returns, the
 * new one.
 */
export function writeDurably(file: string, text: string): void {
  const unfinished = `${file}.new`;
  try {
    // An existing temporary file may be left from a crash, or be a symbolic link planted to make root write
    // elsewhere.
    rmSync(unfinished, { force: true });
    writeFileSync(unfinished, text, { flag: "wx", mode: 0o600 });
    replaceFile(unfinished, file, syncDirectory);
  } catch (error) {
    removeIfPossible(unfinished);
    throw error;
  }
}

/**
 * Removes a file, ignoring errors. A leftover file is harmless, and the caller's original error matters more.
 */
export function removeIfPossible(file: string): void {
  try {
    rmSync(file, { force: true });
  } catch {
    return;
  }
}

/** Makes renames and new files in a directory durable. */
export function syncDirectory(path: string): void {
  if (!canSyncDirectories) return;
  const descriptor = openSync(path, "r");
  fsyncSync(descriptor);
  closeSync(descriptor);
}

/**
 * Creates an empty file with owner-only permissions, unless it exists. An existing file is not opened,
 * because closing it would release this process's locks on it.
 */
export function createPrivately(file: string): void {
  try {
    closeSync(openSync(file, "wx", 0o600));
  } catch (error) {
    // Report system errors now, since SQLite would fail to open the file without giving the cause.
    if (findOsError(error) !== undefined) throw error;
  }
}
