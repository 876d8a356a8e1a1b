import { statfsSync } from "node:fs";
import { bounds } from "../bounds.js";
import { blockBytesOf } from "./block-bytes.js";
import { NotEnoughSpace } from "./errors.js";

/**
 * Checks that `bytes` more of a large file fit on the disk, besides the reserve and the next log segment: a
 * node rejects puts below the reserve, and stops on a full disk.
 * @throws NotEnoughSpace when they do not.
 */
export function checkFreeSpace(directory: string, what: string, bytes: number, reserveBytes = 0): void {
  const freeBytes = freeBytesOf(directory);
  const keptBytes = reserveBytes + bounds.logSegmentBytes;
  if (freeBytes === undefined || freeBytes >= bytes + keptBytes) return;
  const size = bytes === 0 ? "" : ` of ${bytes} bytes`;
  const reserve =
    reserveBytes === 0 ? "" : `, and ${keptBytes} must stay free for the log and --disk-space-min-bytes`;
  throw new NotEnoughSpace(
    `not enough space for ${what}${size} in ${directory}: ${freeBytes} bytes are free${reserve}`,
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
