import { closeSync, existsSync, fsyncSync, openSync, renameSync } from "node:fs";
import type { DataDirectory } from "../data-directory.ts";
import { removeIfPossible, syncDirectory } from "../durable-file.ts";
import { checkFreeSpace } from "../free-space.ts";
import { copyState } from "../state/state-copy.ts";
import { openStateDatabase } from "../state/state-tables.ts";
import { canShrink, sizeOf } from "../state/state-upkeep.ts";

/**
 * Rewrites a state file that an older version created, so that it can shrink. Its format stays the same, and
 * a crash leaves the old file or the new one. If there is no space for the copy, the old file stays in use,
 * and the next start tries again.
 */
export function rebuildIfOld(
  { path, stateFile, outgoingFile }: DataDirectory,
  report: (message: string) => void,
): void {
  if (!existsSync(stateFile)) return;
  const db = openStateDatabase(stateFile);
  const [isCurrent, { usedBytes }] = [canShrink(db), sizeOf(db)];
  db.close();
  // The write-ahead log stays if another process has the file open.
  if (isCurrent || existsSync(`${stateFile}-wal`)) return;
  report(`rewriting state.db (${usedBytes} bytes) once, so that it can return free space`);
  try {
    checkFreeSpace(path, "a copy of the state", usedBytes);
    copyState(stateFile, outgoingFile);
    const descriptor = openSync(outgoingFile, "r+");
    try {
      fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
  } catch (error) {
    removeIfPossible(outgoingFile);
    report(`state.db stays as it is until the next start: ${String(error)}`);
    return;
  }
  renameSync(outgoingFile, stateFile);
  syncDirectory(path);
}
