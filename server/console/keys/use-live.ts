import { createContext } from "preact";
import { useContext, useEffect, useRef, useState } from "preact/hooks";
import { type Loaded, pauseAfter, useLoaded } from "../parts/use-loaded.ts";

/** The share of the time that the repetitions of a scan take in the long run. */
const SCAN_SHARE = 0.02;
/** How many milliseconds of loading may exceed the share, so that a few changes in a row show promptly. */
const BURST_MS = 500;

/** How often keys may have changed. */
export interface ChangeCounts {
  /** By any client, as noticed while Live is on. */
  readonly seen: number;
  /** By the user, on this page. */
  readonly made: number;
}

/** Tells the parts of the keys page when to load again. */
export const StoreChanges = createContext<ChangeCounts>({ seen: 0, made: 0 });

interface LastLoad extends ChangeCounts {
  readonly tookMs: number;
  /** The end of the pause after it. */
  readonly nextMs: number;
}

/**
 * Loads data like {@link useLoaded}, and again when keys have changed. A load is never abandoned for the
 * next, so a slow one finishes even if the store changes all the time. The loads for changes by others take
 * at most `share` of the time.
 */
export function useLive<Value>(
  load: () => Promise<Value>,
  keys: readonly unknown[],
  share = 1,
): Loaded<Value> {
  const { seen, made } = useContext(StoreChanges);
  const [last, setLast] = useState<LastLoad | undefined>();
  /** The time at which the loads so far are within their share. */
  const evenMs = useRef(0);
  const loaded = useLoaded(async () => {
    const startMs = performance.now();
    let failure: unknown;
    setLast(undefined);
    try {
      return await load();
    } catch (thrown) {
      failure = thrown;
      throw thrown;
    } finally {
      const tookMs = performance.now() - startMs;
      setLast({ seen, made, tookMs, nextMs: startMs + tookMs + pauseAfter(tookMs, failure) });
    }
  }, keys);
  const { reload } = loaded;
  useEffect(() => {
    if (last !== undefined && last.made !== made) return reload();
    if (last === undefined || last.seen === seen) return undefined;
    const repeat = (): void => {
      evenMs.current = Math.max(evenMs.current, performance.now()) + last.tookMs / share;
      reload();
    };
    const timer = setTimeout(
      repeat,
      Math.max(last.nextMs, evenMs.current - BURST_MS / share) - performance.now(),
    );
    return () => clearTimeout(timer);
  }, [last, seen, made, share, reload]);
  return loaded;
}

/** Like {@link useLive}, for a load whose cost to the node grows with the store or its history. */
export function useLiveScan<Value>(load: () => Promise<Value>, keys: readonly unknown[]): Loaded<Value> {
  return useLive(load, keys, SCAN_SHARE);
}
