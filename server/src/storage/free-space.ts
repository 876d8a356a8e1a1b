import { statfsSync } from "node:fs";
import { blockBytesOf } from "./block-bytes.ts";
import { storageBounds } from "./bounds.ts";
import { NotEnoughSpace } from "./errors.ts";

/**
 * Checks that `bytes` more bytes fit on the disk while leaving room for the reserve and the next log segment.
 * A node rejects puts once the reserve is reached, and stops if the disk is full.
 * @throws NotEnoughSpace if they do not fit.
 */
export function checkFreeSpace(directory: string, what: string, bytes: number, reserveBytes = 0): void {
  const freeBytes = freeBytesOf(directory);
  const keptBytes = reserveBytes + storageBounds.logSegmentBytes;
  if (freeBytes === undefined || freeBytes >= bytes + keptBytes) return;
  const size = bytes === 0 ? "" : ` of ${bytes} bytes`;
  const reserve =
    reserveBytes === 0 ? "" : `, and ${keptBytes} must stay free for the log and --disk-space-min-bytes`;
  throw new NotEnoughSpace(
    `not enough space for ${what}${size} in ${directory}: ${freeBytes} bytes are free${reserve}`,
  );
}

/**
 * Returns the free bytes on a directory's disk, or undefined if the query fails. A real disk failure is
 * reported by the next write, and a deleted directory by `DataFiles`.
 */
export function freeBytesOf(directory: string): number | undefined {
  try {
    const disk = statfsSync(directory);
    return disk.bavail * blockBytesOf(directory, disk);
  } catch {
    return undefined;
  }
}
