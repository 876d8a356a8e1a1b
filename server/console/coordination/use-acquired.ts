import { useRef } from "preact/hooks";
import { call } from "../api/request.js";
import { useLoaded } from "../parts/use-loaded.js";

/**
 * Returns the revision at which a holder acquired its lock, given the path of its entry; undefined if
 * unknown.
 */
export type AcquiredAt = (path: string) => string | undefined;

/** Fetches the acquisition revision once for each holder, since it never changes. */
export function useAcquired(paths: readonly string[]): AcquiredAt {
  const known = useRef<ReadonlyMap<string, string>>(new Map());
  useLoaded(async () => {
    const missing = paths.filter((path) => !known.current.has(path));
    const { revisions } =
      missing.length === 0
        ? { revisions: [] }
        : await call<{ revisions: readonly number[] }>("acquisitions", { paths: missing });
    const all = new Map([
      ...known.current,
      ...missing.map((path, at) => [path, String(revisions[at])] as const),
    ]);
    known.current = new Map(paths.map((path) => [path, all.get(path) ?? "0"]));
    return true;
  }, [paths]);
  return (path) => {
    const revision = known.current.get(path);
    return revision === "0" ? undefined : revision;
  };
}
