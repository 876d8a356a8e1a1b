import { existsSync, mkdirSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";

/**
 * Creates a directory and its missing parents. Does not use the `recursive` option: with it, Node.js 20 never
 * returns if the system refuses to create a directory below an existing one, as in /proc or where directories
 * are mounted on demand.
 */
export function makeDirectory(path: string): void {
  const parent = dirname(resolve(path));
  if (!existsSync(parent)) makeDirectory(parent);
  try {
    mkdirSync(path, { mode: 0o700 });
  } catch (error) {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) throw error;
  }
}
