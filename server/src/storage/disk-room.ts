import { statfsSync } from "node:fs";
import { bounds } from "../bounds.js";
import { blockBytesOf } from "./block-bytes.js";

/**
 * Checks that a large file fits on the disk together with the next log segment: a full disk would stop the
 * node.
 * @throws Error when it does not.
 */
export function checkRoom(directory: string, what: string, bytes: number): void {
  const freeBytes = freeBytesOf(directory);
  if (freeBytes === undefined || freeBytes >= bytes + bounds.logSegmentBytes) return;
  throw new Error(
    `not enough space for ${what} of ${bytes} bytes in ${directory}: ${freeBytes} bytes are free`,
  );
}

/**
 * Free bytes on the disk of a directory; undefined if the system does not tell. If the disk itself fails, the
 * next write reports it.
 */
export function freeBytesOf(directory: string): number | undefined {
  try {
    const disk = statfsSync(directory);
    return disk.bavail * blockBytesOf(directory, disk);
  } catch {
    return undefined;
  }
}
