import { createContext } from "preact";
import { useContext, useEffect, useState } from "preact/hooks";
import { ApiError } from "../api/request.js";
import { type Loaded, PAUSE, useLoaded } from "../parts/use-loaded.js";

/** How long a denied request is not repeated, in milliseconds, because each denial creates an audit record. */
const DENIED_MS = 60_000;

/** A counter that advances when keys may have changed: after the user's actions, and while Live is on. */
export const StoreVersion = createContext(0);

/**
 * Loads data like {@link useLoaded}, and again when keys have changed. A load is never abandoned for the
 * next, so a slow one finishes even if the store changes all the time.
 */
export function useLive<Value>(load: () => Promise<Value>, keys: readonly unknown[]): Loaded<Value> {
  const version = useContext(StoreVersion);
  const [last, setLast] = useState<{ readonly version: number; readonly nextMs: number } | undefined>();
  const loaded = useLoaded(async () => {
    const startMs = performance.now();
    let pauseMs: number | undefined;
    setLast(undefined);
    try {
      return await load();
    } catch (thrown) {
      if (thrown instanceof ApiError && thrown.code === "PERMISSION_DENIED") pauseMs = DENIED_MS;
      throw thrown;
    } finally {
      const endMs = performance.now();
      setLast({ version, nextMs: endMs + (pauseMs ?? PAUSE * (endMs - startMs)) });
    }
  }, keys);
  const { reload } = loaded;
  useEffect(() => {
    if (last === undefined || last.version === version) return undefined;
    const timer = setTimeout(reload, last.nextMs - performance.now());
    return () => clearTimeout(timer);
  }, [last, version, reload]);
  return loaded;
}
