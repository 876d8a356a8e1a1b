import { close, openSync } from "node:fs";

/**
 * Runs `unlink`, which removes or replaces these files, and frees their disk space in the background. The
 * kernel frees a file when its last link and descriptor are gone, which takes about a second for a few
 * gigabytes. So a descriptor is held across the call and closed on another thread.
 *
 * Closing it releases this process's locks on the file, so none of the files may remain in use after
 * `unlink`.
 */
export function freeInBackground(files: readonly string[], unlink: () => void): void {
  // Windows does not replace a file that is open.
  const descriptors = process.platform === "win32" ? [] : files.flatMap(descriptorOf);
  try {
    unlink();
  } finally {
    for (const descriptor of descriptors) close(descriptor, () => undefined);
  }
}

/**
 * Opens a descriptor for a file. Returns none if the file is missing or cannot be opened, in which case
 * unlinking frees it synchronously.
 */
function descriptorOf(file: string): number[] {
  try {
    return [openSync(file, "r")];
  } catch {
    return [];
  }
}
