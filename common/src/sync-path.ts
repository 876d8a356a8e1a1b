import { closeSync, constants, fsyncSync, openSync } from "node:fs";

/** Shared folders and Windows sync no directories, and a user may write to a directory but not read it. */
const UNSUPPORTED: readonly unknown[] = ["EINVAL", "ENOTSUP", "EBADF", "EISDIR", "EPERM", "EACCES", "EROFS"];

/** Whether an error means that a path cannot be synced at all, rather than that data may be lost. */
export function isSyncUnsupported(error: unknown): boolean {
  return error instanceof Error && "code" in error && UNSUPPORTED.includes(error.code);
}

/** Makes a file, or the names in a directory, survive a power cut, if the file system supports that. */
export function syncPath(path: string): void {
  let descriptor: number | undefined;
  try {
    // Opening a named pipe would otherwise wait for a writer.
    descriptor = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    fsyncSync(descriptor);
  } catch (error) {
    if (!isSyncUnsupported(error)) throw error;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
