import { parseSnapshot, type ReaderSnapshot } from "#common/recipes/reader-snapshots";
import { warn } from "../../process/warning.ts";
import type { FallbackOptions } from "./cache-options.ts";

/** Reads the `fallback` of a reader of `path`. An empty one is no fallback. */
export function fallbackOf(path: string, { fallback }: FallbackOptions): ReaderSnapshot | undefined {
  if (!fallback) return undefined;
  const snapshot = parseSnapshot(fallback);
  return snapshot?.path === path ? snapshot : ignoreFallback(path, "it is not a `snapshot` of this path");
}

/** Only warns, because a damaged file must not keep an application from starting while the cluster works. */
export function ignoreFallback(path: string, why: string): undefined {
  warn("QUORATE_FALLBACK_IGNORED", `${path}: the fallback is ignored: ${why}`);
}
