import { chmodSync, chownSync, existsSync, readdirSync, realpathSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { replaceFile } from "#common/replace-file";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";
import { temporaryPath } from "../signals/temporary-path.ts";

/** A draft that has not been written to for this many milliseconds belongs to a process that was killed. */
const ABANDONED_MS = 3_600_000;

/**
 * Writes a file atomically, and syncs it before resolving. `write` gets the path of a temporary file, which
 * then replaces the destination. A symbolic link is kept, and its target replaced. Anything but a regular
 * file (a device, a pipe) is written to directly.
 *
 * @throws CommandFailure when the path is a directory, or its parent directory does not exist.
 */
export async function writeAtomic<Result>(
  path: string,
  write: (draft: string) => Promise<Result> | Result,
): Promise<Result> {
  const file = fileBehind(path);
  if (file === undefined) {
    if (!statSync(path).isDirectory()) return write(path);
    throw new CommandFailure(exitCode.failed, `${path} is a directory: specify the name of a file in it`);
  }
  if (!existsSync(dirname(file))) {
    throw new CommandFailure(
      exitCode.failed,
      `${path} cannot be written: there is no directory ${dirname(file)}`,
    );
  }
  removeAbandonedDrafts(file);
  // Include the PID, since other processes may be writing the same file.
  const draft = `${file}.${process.pid}.part`;
  using _ = temporaryPath(draft);
  const result = await write(draft);
  replaceFile(draft, file);
  return result;
}

/** The process ID in a draft's name proves nothing, because it may be that of another machine or container. */
function removeAbandonedDrafts(file: string): void {
  try {
    for (const name of readdirSync(dirname(file))) {
      if (/^(.*)\.\d+\.part$/.exec(name)?.[1] !== basename(file)) continue;
      const draft = join(dirname(file), name);
      if (Date.now() - statSync(draft).mtimeMs > ABANDONED_MS) rmSync(draft);
    }
  } catch {
    // The directory may be writable without being readable.
  }
}

/** Gives a draft the owner and permissions of the file that it replaces, so that a node can still read it. */
export function keepOwner(draft: string, file: string): void {
  const old = statSync(file, { throwIfNoEntry: false });
  if (old === undefined) return;
  chownSync(draft, old.uid, old.gid);
  chmodSync(draft, old.mode);
}

/**
 * Resolves symlinks in `path`. Returns `path` unchanged if it does not exist, and undefined if it exists but
 * is not a regular file.
 */
function fileBehind(path: string): string | undefined {
  try {
    return statSync(path).isFile() ? realpathSync(path) : undefined;
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return path;
    throw error;
  }
}
