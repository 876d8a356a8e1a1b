import { createRequire } from "node:module";
import { dirname } from "node:path";
import type Driver from "better-sqlite3";
import { shellWord } from "#common/shell-word";
import { SqliteMissing } from "./errors.ts";

/**
 * From a lock file, npm 11 runs node-gyp for better-sqlite3, although it contains its binaries. Saving it as
 * a required dependency would therefore make `npm ci` fail without make or Python.
 */
const NOT_INSTALLED =
  "SQLite is not installed, as after `--omit=optional`, or `npm ci` without make or Python. Run `npm install better-sqlite3@13 --ignore-scripts --no-save` where Quorate is installed, with --global for a global installation; pass --ignore-scripts to `npm ci` too";

/**
 * Loads better-sqlite3 and its binary.
 * @throws SqliteMissing with the command that repairs the installation.
 */
export function loadSqlitePackage(load = createRequire(import.meta.url)): typeof Driver {
  let folder: string | undefined;
  try {
    folder = dirname(load.resolve("better-sqlite3/package.json"));
    const Database: typeof Driver = load(folder);
    // The binary is loaded with the first database.
    new Database(":memory:").close();
    return Database;
  } catch (cause) {
    const problem = folder === undefined ? NOT_INSTALLED : notLoadable(folder, cause);
    throw new SqliteMissing(`${problem}. \`quorate dev --memory\` needs no SQLite`, { cause });
  }
}

/** The advice runs a script by name, because `npm rebuild` compiles nothing if the package has a binary. */
function notLoadable(folder: string, cause: unknown): string {
  const path = process.platform === "win32" ? `"${folder}"` : shellWord(folder);
  const [reason] = (cause instanceof Error ? cause.message : String(cause)).split("\n");
  return `SQLite cannot be loaded by Node.js ${process.version}: ${reason}. Run \`npm run build-release --prefix ${path}\`, which needs a C++ compiler, make and Python 3`;
}
