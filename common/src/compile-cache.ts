import { readdirSync, rmSync, statSync } from "node:fs";
import module from "node:module";
import { join } from "node:path";
import { makePrivateDirectory } from "./make-directory.ts";

/** The write permissions of the group and of all users. */
const WRITABLE_BY_OTHERS = 0o022;

const saveNothing = (): void => {};

/**
 * Caches the compiled code of the modules loaded from now on, in the user's cache directory. Does nothing
 * if another user can write there, as under sudo or in /tmp: that user could inject code into this process.
 *
 * Returns the function that writes the cache. A later call includes more of the lazily compiled functions.
 */
export function enableCompileCache(env: NodeJS.ProcessEnv): () => void {
  const base = env.XDG_CACHE_HOME || env.HOME || env.USERPROFILE;
  if (!base || env.NODE_DISABLE_COMPILE_CACHE) return saveNothing;
  try {
    const folder = privateFolder(base, env.XDG_CACHE_HOME ? ["quorate"] : [".cache", "quorate"]);
    if (folder === undefined) return saveNothing;
    module.enableCompileCache(folder);
    return () => flush(folder);
  } catch {
    // Programs work without the cache.
    return saveNothing;
  }
}

/**
 * Writes the cache. On a full disk, Node.js leaves a temporary file for each module, so a node that keeps
 * restarting would use up the inodes. Only those files have a dot in their names.
 */
function flush(own: string): void {
  module.flushCompileCache();
  const folder = module.getCompileCacheDir();
  // NODE_COMPILE_CACHE takes precedence, and its directory belongs to the user.
  if (folder === undefined || !folder.startsWith(own)) return;
  try {
    for (const name of readdirSync(folder)) if (name.includes(".")) rmSync(join(folder, name));
  } catch {
    // Another process may have renamed its file, or deleted the cache.
  }
}

/**
 * Creates the nested folders `names` in `base`, and returns the last. Returns undefined if another user can
 * write to any of them, since that user can also replace the folders inside.
 */
function privateFolder(base: string, names: readonly string[]): string | undefined {
  const { uid, mode } = statSync(base);
  // Windows has neither user IDs nor these permissions.
  const user = process.geteuid?.();
  if (user !== undefined && (uid !== user || (mode & WRITABLE_BY_OTHERS) !== 0)) return undefined;
  const [name, ...rest] = names;
  if (name === undefined) return base;
  makePrivateDirectory(join(base, name));
  return privateFolder(join(base, name), rest);
}
