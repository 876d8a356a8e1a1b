import { execFileSync } from "node:child_process";
import { closeSync, openSync, rmSync, statfsSync, writeFileSync, writeSync } from "node:fs";
import { join } from "node:path";

const CHUNK = Buffer.alloc(65_536, 1);

/** A small in-memory file system for testing a disk that is actually full. Mounting it requires root. */
export class SmallDisk implements Disposable {
  readonly path: string;
  readonly #filler: string;

  /** Whether this process can mount the file system. */
  static get isPossible(): boolean {
    return process.getuid?.() === 0 && process.platform === "linux";
  }

  /** Mounts the file system over an existing directory. */
  constructor(path: string, bytes: number) {
    execFileSync("mount", ["-t", "tmpfs", "-o", `size=${bytes},mode=700`, "tmpfs", path]);
    this.path = path;
    this.#filler = join(path, "somebody-elses-file");
  }

  /** Fills the disk completely with a dummy file. */
  fill(): void {
    const descriptor = openSync(this.#filler, "a");
    try {
      for (let length = CHUNK.length; length > 0;) {
        try {
          writeSync(descriptor, CHUNK, 0, length);
        } catch {
          length = Math.floor(length / 2);
        }
      }
    } finally {
      closeSync(descriptor);
    }
  }

  /** Fills the disk, leaving `bytes` free. */
  fillBut(bytes: number): void {
    const { bavail, bsize } = statfsSync(this.path);
    writeFileSync(this.#filler, Buffer.alloc(Math.max(0, bavail * bsize - bytes), 1));
  }

  /** Deletes the filler file. */
  makeRoom(): void {
    rmSync(this.#filler, { force: true });
  }

  [Symbol.dispose](): void {
    // Unmount lazily, since an exiting process may still have files open.
    execFileSync("umount", ["--lazy", this.path]);
  }
}
