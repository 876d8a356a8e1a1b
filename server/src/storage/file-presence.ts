import { statSync } from "node:fs";

/** Whether an error of the file system says that a path leads nowhere. */
export function isMissingPath(error: unknown): boolean {
  return error instanceof Error && "code" in error && (error.code === "ENOENT" || error.code === "ENOTDIR");
}

/**
 * Returns the inode number and the size of a file, or undefined if it is missing.
 * @throws Error if the file system cannot tell.
 */
export function statusOf(path: string): { readonly ino: number; readonly size: number } | undefined {
  try {
    return statSync(path);
  } catch (error) {
    if (isMissingPath(error)) return undefined;
    throw error;
  }
}

/** Remembers which file a path names. Writes to an open file succeed even after it was deleted. */
export class FilePresence {
  readonly path: string;
  /** The size below which the file counts as truncated. */
  bytesMin: number;
  readonly #inode: number;

  /**
   * The caller must keep the file open, so that its inode number stays the same and is not reused. A file
   * that must never shrink has the `bytesMin` "all".
   */
  constructor(path: string, bytesMin: number | "all" = 0) {
    const { ino, size } = statSync(path);
    this.path = path;
    this.#inode = ino;
    this.bytesMin = bytesMin === "all" ? size : bytesMin;
  }

  /**
   * `gone` means deleted, moved or replaced.
   * @throws Error if the file system cannot tell.
   */
  check(): "intact" | "gone" | "truncated" {
    const found = statusOf(this.path);
    if (found === undefined || found.ino !== this.#inode) return "gone";
    return found.size < this.bytesMin ? "truncated" : "intact";
  }
}
