import { cpSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../cli/cli-run.js";

/** The versions of better-sqlite3 that npm has installed in this checkout. */
export const sqlitePackages = ["better-sqlite3", "better-sqlite3-13"].filter((name) =>
  existsSync(join(root, "node_modules", name)),
);

/** Saves a project the compilation of better-sqlite3 12, if this checkout has compiled the same version. */
export function copyCompiledSqlite(project: string): void {
  const path = (folder: string, file: string): string => join(folder, "node_modules/better-sqlite3", file);
  const binary = "build/Release/better_sqlite3.node";
  if (!existsSync(path(root, binary))) return;
  if (!readFileSync(path(root, "package.json")).equals(readFileSync(path(project, "package.json")))) return;
  cpSync(path(root, binary), path(project, binary));
}
