import { close, openSync } from "node:fs";

/**
 * Runs `unlink`, which removes or replaces these files, and frees their space in the background. The system
 * frees a file when its last name and descriptor are gone, in a time that grows with its size: a second for
 * some gigabytes. So the last descriptor is one that another thread closes.
 *
 * Closing it releases the locks of this process on the file: `unlink` must leave none of them in use.
 */
export function freeingInBackground(files: readonly string[], unlink: () => void): void {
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
