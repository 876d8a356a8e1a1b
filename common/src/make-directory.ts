import { existsSync, mkdirSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { syncPath } from "./sync-path.js";

/**
 * Durably creates a directory and its missing parents. Does not use the `recursive` option: with it, Node.js
 * never returns if the system refuses to create a directory below an existing one, as in /proc or where
 * directories are mounted on demand.
 */
export function makeDirectory(path: string, mode = 0o777): void {
  const parent = dirname(resolve(path));
  if (!existsSync(parent)) makeDirectory(parent, mode);
  try {
    mkdirSync(path, { mode });
  } catch (error) {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) throw error;
    return;
  }
  syncPath(parent);
}

/** Like {@link makeDirectory}, but only the owner can access the directories that it creates. */
export function makePrivateDirectory(path: string): void {
  makeDirectory(path, 0o700);
}
