import { execFile, spawnSync } from "node:child_process";
import { promisify } from "node:util";

/** The block statistics returned by `statfs`. Only recent versions of Node.js include `frsize`. */
export interface DiskBlocks {
  readonly bsize: number;
  readonly frsize?: number;
}

/**
 * The largest real block size. Shared folders report their preferred transfer size as `bsize`, often a
 * megabyte, but count free blocks in units of `frsize`.
 */
const DISK_BLOCK_BYTES_MAX = 65_536;

/** Cached results of the `stat` command, by directory. */
const cache = new Map<string, number>();

/** The timeout of `stat`, which may hang on a network folder. */
const limits = { timeout: 1000, killSignal: "SIGKILL", encoding: "utf8" } as const;

/**
 * The block size in which `statfs` counts free space. For each shared folder, the first call blocks on the
 * `stat` command.
 */
export function blockBytesOf(directory: string, disk: DiskBlocks): number {
  const known = knownBytes(directory, disk);
  return known ?? remembered(directory, spawnSync("stat", wordsFor(directory), limits).stdout, disk);
}

/** Like {@link blockBytesOf}, but asynchronous, for a folder that may hang. */
export async function blockBytesLater(directory: string, disk: DiskBlocks): Promise<number> {
  const known = knownBytes(directory, disk);
  if (known !== undefined) return known;
  const output = await promisify(execFile)("stat", wordsFor(directory), limits).catch(() => undefined);
  return remembered(directory, output?.stdout, disk);
}

function knownBytes(directory: string, { bsize, frsize }: DiskBlocks): number | undefined {
  if (frsize !== undefined) return frsize;
  const same = bsize <= DISK_BLOCK_BYTES_MAX || process.platform !== "linux";
  return same ? bsize : cache.get(directory);
}

function wordsFor(directory: string): string[] {
  return ["-f", "-c", "%S", "--", directory];
}

/** Falls back to `bsize` if the `stat` command is unavailable. */
function remembered(directory: string, output: string | null | undefined, { bsize }: DiskBlocks): number {
  const bytes = Number(output) || bsize;
  cache.set(directory, bytes);
  return bytes;
}
