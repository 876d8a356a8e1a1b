import { statSync } from "node:fs";
import module from "node:module";
import { join } from "node:path";
import { cacheChunks } from "./chunk-cache.js";
import { makePrivateDirectory } from "./make-directory.js";

/** The functions of `node:module` that Node.js 22 added. */
interface Runtime extends Partial<Pick<typeof module, "builtinModules">> {
  readonly enableCompileCache?: (folder: string) => unknown;
  readonly flushCompileCache?: () => void;
}

const saveNothing = (): void => {};

/**
 * Caches the compiled code of the modules loaded from now on, in the user's cache directory. Does nothing
 * if that directory belongs to another user, as under sudo: its owner could inject code into this process.
 *
 * Returns the function that writes the cache. A later call includes more of the lazily compiled functions.
 */
export function enableCompileCache(env: NodeJS.ProcessEnv, runtime: Runtime = module): () => void {
  const base = env.XDG_CACHE_HOME || env.HOME || env.USERPROFILE;
  if (!base || env.NODE_DISABLE_COMPILE_CACHE) return saveNothing;
  const folder = join(base, env.XDG_CACHE_HOME ? "" : ".cache", "quorate");
  try {
    const { uid } = statSync(base);
    if (uid !== (process.geteuid?.() ?? uid)) return saveNothing;
    makePrivateDirectory(folder);
    if (runtime.enableCompileCache === undefined) return cacheChunks(folder);
    runtime.enableCompileCache(folder);
    return () => runtime.flushCompileCache?.();
  } catch {
    // Programs work without the cache.
    return saveNothing;
  }
}
