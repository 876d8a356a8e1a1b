import { useCallback, useEffect, useRef, useState } from "preact/hooks";
import { isDenied, isTransient, messageOf } from "../api/request.ts";

/** The delay before retrying after a transient error, in milliseconds. */
const RETRY_MS = 3_000;
/** The interval between polls that are denied, in milliseconds. Each of them writes an audit record. */
const DENIED_POLL_MS = 60_000;
/**
 * The minimum pause between polls, as a multiple of the last response time, so that expensive requests are
 * sent less often.
 */
const PAUSE = 4;

/** The minimum pause before a load is repeated, in milliseconds. `failure` is what it threw, if anything. */
export function pauseAfter(tookMs: number, failure: unknown): number {
  return isDenied(failure) ? DENIED_POLL_MS : PAUSE * tookMs;
}

/** The state of asynchronously loaded data. */
export interface Loaded<Value> {
  /** The last loaded value. It is kept while a reload is in progress or fails. */
  readonly value: Value | undefined;
  readonly problem: string | undefined;
  readonly reload: () => void;
}

/**
 * Loads data when `keys` change, and about every `everyMs` milliseconds while the page is visible. Retries
 * after transient errors.
 */
export function useLoaded<Value>(
  load: () => Promise<Value>,
  keys: readonly unknown[],
  everyMs?: number,
): Loaded<Value> {
  const [state, setState] = useState<{ value?: Value; problem?: string; loadedName?: string }>({});
  const [wanted, setWanted] = useState(0);
  const name = JSON.stringify(keys);
  const currentLoad = useRef(load);
  currentLoad.current = load;
  useEffect(() => {
    let isOver = false;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const go = async (): Promise<void> => {
      let nextMs = everyMs;
      if (!document.hidden || everyMs === undefined) {
        const startMs = performance.now();
        let failure: unknown;
        const next = await currentLoad.current().then(
          (value) => ({ value }),
          (thrown: unknown) => {
            if (isTransient(thrown)) nextMs ??= RETRY_MS;
            failure = thrown;
            return { problem: messageOf(thrown) };
          },
        );
        if (isOver) return;
        if (nextMs !== undefined) nextMs = Math.max(nextMs, pauseAfter(performance.now() - startMs, failure));
        setState((before) => ({
          ...(before.loadedName === name && "problem" in next ? before : {}),
          ...next,
          loadedName: name,
        }));
      }
      if (nextMs !== undefined) timer = setTimeout(go, nextMs);
    };
    void go();
    return () => {
      isOver = true;
      clearTimeout(timer);
    };
  }, [name, wanted, everyMs]);
  const reload = useCallback(() => setWanted((count) => count + 1), []);
  const isCurrent = state.loadedName === name;
  return {
    value: isCurrent ? state.value : undefined,
    problem: isCurrent ? state.problem : undefined,
    reload,
  };
}
