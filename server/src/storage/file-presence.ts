import { statSync } from "node:fs";

/** Whether an error of the file system says that a path leads nowhere. */
export function isMissingPath(error: unknown): boolean {
  return error instanceof Error && "code" in error && (error.code === "ENOENT" || error.code === "ENOTDIR");
}

/** Remembers which file a path names. Writes to an open file succeed even after it was deleted. */
export class FilePresence {
  readonly #path: string;
  readonly #inode: number;

  /** The caller must keep the file open, so that its inode number stays the same and is not reused. */
  constructor(path: string) {
    this.#path = path;
    this.#inode = statSync(path).ino;
  }

  /**
   * Returns the path if the file was deleted, moved or replaced.
   * @throws Error if the file system cannot tell.
   */
  lostFile(): string | undefined {
    try {
      return statSync(this.#path).ino === this.#inode ? undefined : this.#path;
    } catch (error) {
      if (isMissingPath(error)) return this.#path;
      throw error;
    }
  }
}
