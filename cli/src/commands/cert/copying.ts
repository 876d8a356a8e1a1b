import { copyFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { makeFolder } from "../../files/folder.js";

/**
 * Copies files into a folder, keyed by their new names. Each is replaced atomically, and keeps its
 * permissions.
 * @throws CommandFailure (usage).
 */
export function copyTo(folder: string, files: ReadonlyMap<string, string>): void {
  try {
    makeFolder(folder);
    for (const [name, file] of files) {
      const draft = join(folder, `.${name}.new`);
      copyFileSync(file, draft);
      renameSync(draft, join(folder, name));
    }
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new CommandFailure(exitCode.usage, reason, { cause });
  }
}
