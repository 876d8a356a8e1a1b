import { useLayoutEffect, useRef } from "preact/hooks";

/**
 * Returns a function to call at the start of long work. Its signal aborts when other work starts, or the
 * component goes away.
 */
export function useLatestWork(): () => AbortSignal {
  const work = useRef(new AbortController());
  useLayoutEffect(() => () => work.current.abort(), []);
  return () => {
    work.current.abort();
    work.current = new AbortController();
    return work.current.signal;
  };
}
