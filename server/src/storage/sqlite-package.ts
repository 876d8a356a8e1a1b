import { statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname } from "node:path";
import { shellWord } from "@quorate/common/shell-word";
import type Driver from "better-sqlite3";
import { SqliteMissing } from "./errors.js";

/** A package of better-sqlite3 whose binary is loaded. */
export interface LoadedSqlite {
  readonly Database: typeof Driver;
  readonly folder: string;
}

/** A version of better-sqlite3, as the server's optional dependencies list it. */
interface SqlitePackage {
  readonly name: string;
  /** The arguments of `npm install`. */
  readonly installArguments: string;
  /** What else the user must know to install it. */
  readonly hint: string;
}

/**
 * Version 13 contains its binaries, and needs no install script. From a lock file, npm 11 runs node-gyp for
 * it anyway, so saving it as a required dependency would make `npm ci` fail without make or Python.
 */
const VERSION_13: SqlitePackage = {
  name: "better-sqlite3-13",
  installArguments: "better-sqlite3-13@npm:better-sqlite3@13 --ignore-scripts --no-save",
  hint: "pass --ignore-scripts to `npm ci` too",
};
/** The install script of version 12 downloads or compiles a binary for one major version of Node.js. */
const VERSION_12: SqlitePackage = {
  name: "better-sqlite3",
  installArguments: "better-sqlite3@12",
  hint: "it may need a C++ compiler, make and Python 3",
};

/** Version 13 crashes without this version of Node-API, which came with Node.js 22.14 and 23.6. */
const NODE_API_MIN = 10;

/**
 * Loads the newest better-sqlite3 that works with this Node.js. Version 12 also serves where the binaries of
 * version 13 do not load, as with a glibc older than 2.34.
 * @throws SqliteMissing with the command that repairs the installation.
 */
export function loadSqlitePackage(
  nodeApi = Number(process.versions.napi),
  load = createRequire(import.meta.url),
): LoadedSqlite {
  forgetLastStat();
  const candidates = nodeApi >= NODE_API_MIN ? [VERSION_13, VERSION_12] : [VERSION_12];
  let failure: SqliteMissing | undefined;
  for (const candidate of candidates) {
    let folder: string | undefined;
    try {
      folder = dirname(load.resolve(`${candidate.name}/package.json`));
      return loadSqliteIn(folder, load);
    } catch (cause) {
      const problem = folder === undefined ? notInstalled(candidate) : notLoadable(folder, cause);
      failure ??= new SqliteMissing(`${problem}. \`quorate dev --memory\` needs no SQLite`, { cause });
    }
  }
  throw failure;
}

/** Loads the package in a folder, and no other. */
export function loadSqliteIn(folder: string, load = createRequire(import.meta.url)): LoadedSqlite {
  forgetLastStat();
  const Database: typeof Driver = load(folder);
  // The binary is loaded with the first database.
  new Database(":memory:").close();
  return { Database, folder };
}

/**
 * While the last `stat` was of a pipe or socket, such as stderr, Node.js resolves no symbolic links of
 * modules. A package that pnpm has linked would not find its dependencies.
 */
function forgetLastStat(): void {
  statSync("/");
}

function notInstalled(missing: SqlitePackage): string {
  return `SQLite for Node.js ${process.version} is not installed, as after \`--omit=optional\` or a failed build. Run \`npm install ${missing.installArguments}\` where Quorate is installed, with --global for a global installation; ${missing.hint}`;
}

/** The advice runs a script by name, because `npm rebuild` does nothing where install scripts are blocked. */
function notLoadable(folder: string, cause: unknown): string {
  const path = process.platform === "win32" ? `"${folder}"` : shellWord(folder);
  return `SQLite cannot be loaded by Node.js ${process.version}: ${reasonOf(cause)}. Run \`npm run build-release --prefix ${path}\`, which needs a C++ compiler, make and Python 3`;
}

/** Shortens the loader's message, which may list every path that it tried, or advise `npm rebuild`. */
function reasonOf(cause: unknown): string {
  const message = cause instanceof Error ? cause.message : String(cause);
  if (message.includes("Could not locate the bindings file")) return "its install script has not run";
  if (message.includes("NODE_MODULE_VERSION")) return "it was compiled for another version of Node.js";
  return message.replace(/\n.*/s, "");
}
