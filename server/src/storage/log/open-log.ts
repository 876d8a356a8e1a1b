import type { DataDirectory } from "../data-directory.ts";
import { lockDirectory } from "../directory-lock.ts";
import { convertLog } from "../old-data/log-conversion.ts";
import { LogStore } from "./log-store.ts";

/**
 * Opens the log of a data directory, and locks the directory until the log is closed.
 * @throws UnusableDataDirectory if another process is using it; CorruptData if the log is corrupt.
 */
export function openLog(directory: DataDirectory, lockFile = lockDirectory): LogStore {
  const lock = lockFile(directory.lockFile);
  try {
    convertLog(directory);
    return new LogStore(directory.logFolder, { lock });
  } catch (error) {
    lock.release();
    throw error;
  }
}
