import {
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { dirname } from "node:path";
import { CommandFailure } from "../errors/command-failure.js";
import { exitCode } from "../errors/exit-code.js";
import { endingSignals } from "../signals/signals.js";

/**
 * Writes a file atomically, and syncs it before resolving: `write` gets the path of a draft, which then
 * replaces the file. A symbolic link is kept, and its target replaced. Anything but a regular file (a device,
 * a pipe) is written to directly.
 *
 * @throws CommandFailure when the path is a folder, or in none.
 */
export async function writeWhole<Result>(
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
  // Other processes may be writing it, too.
  const draft = `${file}.${process.pid}.part`;
  const end = (signal: NodeJS.Signals): void => {
    rmSync(draft, { force: true });
    // The listener is gone by now, so the signal has its default effect.
    process.kill(process.pid, signal);
  };
  for (const signal of endingSignals) process.once(signal, end);
  try {
    const result = await write(draft);
    const opened = openSync(draft, "r+");
    fsyncSync(opened);
    closeSync(opened);
    renameSync(draft, file);
    return result;
  } catch (error) {
    rmSync(draft, { force: true });
    throw error;
  } finally {
    for (const signal of endingSignals) process.off(signal, end);
  }
}

/** The path with links resolved, which need not exist; undefined for anything but a regular file. */
function fileBehind(path: string): string | undefined {
  try {
    return statSync(path).isFile() ? realpathSync(path) : undefined;
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return path;
    throw error;
  }
}
