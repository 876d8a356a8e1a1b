import { appendFileSync, copyFileSync } from "node:fs";
import { join } from "node:path";
import { makeDirectory } from "#common/make-directory";
import { replaceFile } from "#common/replace-file";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { keepOwner } from "../../files/atomic-write.ts";

/**
 * Copies files into a folder, keyed by their new names. An existing file is replaced atomically, and keeps
 * its owner and permissions, so that a node that runs as another user can still read it. `additions` has
 * text to append to some of the copies, by the same names.
 * @throws CommandFailure (usage).
 */
export function copyTo(
  folder: string,
  files: ReadonlyMap<string, string>,
  additions?: ReadonlyMap<string, string>,
): void {
  try {
    makeDirectory(folder);
    for (const [name, file] of files) {
      const draft = join(folder, `.${name}.new`);
      copyFileSync(file, draft);
      const addition = additions?.get(name);
      if (addition !== undefined) appendFileSync(draft, `\n${addition}`);
      keepOwner(draft, join(folder, name));
      replaceFile(draft, join(folder, name));
    }
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new CommandFailure(exitCode.usage, reason, { cause });
  }
}
