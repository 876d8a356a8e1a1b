import { lstatSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { makeDirectory } from "#common/make-directory";
import { syncPath } from "#common/sync-path";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";

/**
 * Creates folders that only their owner can access, and calls `fill`. If that fails, the folders are removed
 * again, so that the command can be repeated.
 *
 * @throws CommandFailure (usage) if a folder cannot be written, or with `adviceIfTaken` if one exists.
 */
export async function fillNewFolders<Result>(
  folders: readonly string[],
  adviceIfTaken: string,
  fill: () => Promise<Result>,
): Promise<Result> {
  const created: string[] = [];
  try {
    const taken = folders.find((folder) => lstatSync(folder, { throwIfNoEntry: false }) !== undefined);
    if (taken !== undefined) {
      throw new CommandFailure(exitCode.usage, `${taken} already exists: ${adviceIfTaken}`);
    }
    for (const folder of folders) {
      makeDirectory(dirname(folder));
      // Fails if another process has just created it, whose files must not be removed below.
      mkdirSync(folder, { mode: 0o700 });
      created.push(folder);
      syncPath(dirname(folder));
    }
    return await fill();
  } catch (cause) {
    for (const folder of created) rmSync(folder, { recursive: true, force: true });
    if (!(cause instanceof Error && "syscall" in cause)) throw cause;
    throw new CommandFailure(exitCode.usage, cause.message, { cause });
  }
}

/** Durably creates a file that only its owner can read. Throws if it exists. */
export function writePrivateFile(path: string, content: string): void {
  writeFileSync(path, content, { mode: 0o600, flag: "wx", flush: true });
  syncPath(dirname(path));
}
