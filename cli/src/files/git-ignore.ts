import { appendFileSync, existsSync, readFileSync, realpathSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";

/** The file that lists what git ignores in its folder. */
export const IGNORE_FILE = ".gitignore";
const HEADING = "# Added by quorate, to keep secrets out of git.";
const EVERYTHING = "*";

/** Makes git ignore all of a folder that the caller has just created for its own files. */
export function ignoreNewFolder(folder: string): void {
  writeFileSync(join(folder, IGNORE_FILE), `${HEADING}\n${EVERYTHING}\n`);
}

/**
 * Makes git ignore a file with a key or a token, by adding its name to the .gitignore next to it. This is
 * also done outside a repository, because such files get copied into one together with their folder.
 */
export function ignoreSecret(path: string): void {
  const file = regularFileAt(path);
  if (file !== undefined) ignore(file);
}

/** Like {@link ignoreSecret}, but only in a repository: elsewhere, a daily job would just grow the list. */
export function ignoreBackup(path: string): void {
  const file = regularFileAt(path);
  if (file !== undefined && isInRepository(dirname(file))) ignore(file);
}

/** Follows symbolic links. Undefined for a device or a pipe. */
function regularFileAt(path: string): string | undefined {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) return path;
  return found.isFile() ? realpathSync(path) : undefined;
}

function ignore(file: string): void {
  const list = join(dirname(file), IGNORE_FILE);
  const pattern = patternOf(basename(file));
  try {
    const text = existsSync(list) ? readFileSync(list, "utf8") : "";
    const lines = text.split(/\r?\n/);
    const coversAll = lines.includes(EVERYTHING) && !lines.some((line) => line.startsWith("!"));
    if (coversAll || lines.includes(pattern)) return;
    const added = [
      ...(lines.at(-1) === "" ? [] : [""]),
      ...(lines.includes(HEADING) ? [] : [HEADING]),
      pattern,
    ];
    const lineEnd = text.includes("\r\n") ? "\r\n" : "\n";
    appendFileSync(list, `${added.join(lineEnd)}${lineEnd}`);
  } catch (error) {
    // The command has done its work, which must not fail for this.
    if (!isInRepository(dirname(file))) return;
    const reason = error instanceof Error ? error.message : String(error);
    process.emitWarning(`git may stage ${file}, which is secret (${reason}): add ${pattern} to ${list}`, {
      code: "QUORATE_NOT_IGNORED",
    });
  }
}

/** A pattern for this name in this folder only. A line break cannot be escaped, so `?` stands for it. */
function patternOf(name: string): string {
  return `/${name.replace(/[\\*?[ ]/g, "\\$&").replace(/[\r\n]/g, "?")}`;
}

function isInRepository(folder: string): boolean {
  return existsSync(join(folder, ".git")) || (dirname(folder) !== folder && isInRepository(dirname(folder)));
}
