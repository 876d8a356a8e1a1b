import { renameSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { freeInBackground } from "./background-freeing.ts";
import { syncDirectory } from "./durable-file.ts";

/** Removes a SQLite database and its auxiliary files. */
export function removeDatabase(file: string): void {
  freeInBackground([file], () => {
    for (const suffix of ["", "-wal", "-shm", "-journal"]) rmSync(file + suffix, { force: true });
  });
}

/** Replaces `stateFile` with `file`, atomically and durably. `close` closes its last connection. */
export function replaceDatabase(stateFile: string, file: string, close: () => void): void {
  freeInBackground([stateFile, `${stateFile}-wal`], () => {
    close();
    // Remove SQLite's auxiliary files: the closed database no longer needs them, and they would be mistaken
    // for the new one's. The rename is atomic, so a state file always exists.
    for (const suffix of ["-wal", "-shm"]) rmSync(stateFile + suffix, { force: true });
    // If only the rename survived a power cut, SQLite would apply the old write-ahead log to the new file.
    syncDirectory(dirname(stateFile));
    renameSync(file, stateFile);
  });
  syncDirectory(dirname(stateFile));
}
