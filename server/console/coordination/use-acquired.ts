import { useRef } from "preact/hooks";
import { call } from "../api/request.ts";
import { useLoaded } from "../parts/use-loaded.ts";

/**
 * Returns the Unix time in milliseconds at which a holder acquired its lock, given the path of its entry;
 * undefined if unknown.
 */
export type AcquiredAt = (path: string) => number | undefined;

/** Fetches the time of acquisition once for each holder, since it never changes. */
export function useAcquired(paths: readonly string[]): AcquiredAt {
  const known = useRef<ReadonlyMap<string, number | undefined>>(new Map());
  useLoaded(async () => {
    const missing = paths.filter((path) => !known.current.has(path));
    const { timesMs } =
      missing.length === 0
        ? { timesMs: [] }
        : await call<{ timesMs: readonly number[] }>("acquisitions", { paths: missing });
    const all = new Map([...known.current, ...missing.map((path, at) => [path, timesMs[at]] as const)]);
    known.current = new Map(paths.map((path) => [path, all.get(path)]));
    return true;
  }, [paths]);
  return (path) => known.current.get(path) || undefined;
}
