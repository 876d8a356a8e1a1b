import { resolve } from "node:path";
import type { DirectoryLock } from "../../../server/src/storage/directory-lock.ts";
import { UnusableDataDirectory } from "../../../server/src/storage/errors.ts";
import { currentDisk } from "./simulated-disk.ts";

/** Replaces the SQLite lock: held by the current process until it releases the lock or ends. */
export function lockDirectory(file: string): DirectoryLock {
  const disk = currentDisk();
  const boot = disk.bootNumber;
  disk.enter(boot);
  const path = resolve(file);
  if (disk.locks.has(path)) {
    throw new UnusableDataDirectory(`${path} is locked: the directory is in use by another process`);
  }
  disk.locks.add(path);
  return {
    path,
    restore: () => false,
    release: () => {
      if (disk.bootNumber === boot) disk.locks.delete(path);
    },
  };
}
