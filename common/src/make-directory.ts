import { existsSync, mkdirSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { syncPath } from "./sync-path.ts";

/** Creates a directory and its missing parents, and syncs the entry of each. */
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
