import { renameSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { freeingInBackground } from "./background-freeing.js";
import { syncDirectory } from "./durable-file.js";

/** Removes a SQLite file and SQLite's files beside it. */
export function removeDatabase(file: string): void {
  freeingInBackground([file], () => {
    for (const suffix of ["", "-wal", "-shm", "-journal"]) rmSync(file + suffix, { force: true });
  });
}

/** Replaces `stateFile` with `file`, atomically and durably. `close` closes its last connection. */
export function replaceDatabase(stateFile: string, file: string, close: () => void): void {
  freeingInBackground([stateFile, `${stateFile}-wal`], () => {
    close();
    // The old file, once closed, is complete without these; left behind, they would be taken for the new
    // file's. The rename replaces the file itself atomically, so there is always a state.
    for (const suffix of ["-wal", "-shm"]) rmSync(stateFile + suffix, { force: true });
    renameSync(file, stateFile);
  });
  syncDirectory(dirname(stateFile));
}
