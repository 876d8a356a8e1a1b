import { closeSync, fsyncSync, openSync, renameSync } from "node:fs";
import { dirname } from "node:path";
import { syncPath } from "./sync-path.ts";

/**
 * Replaces `file` with a finished `draft` in the same directory. After a crash the file has the old contents
 * or the new ones, and once this returns, the new ones. By default, it is no error if the file system cannot
 * sync directories.
 */
export function replaceFile(draft: string, file: string, syncDirectory = syncPath): void {
  // Windows syncs only a file that is open for writing. Elsewhere the draft may be read-only.
  const descriptor = openSync(draft, process.platform === "win32" ? "r+" : "r");
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
  renameSync(draft, file);
  syncDirectory(dirname(file));
}
