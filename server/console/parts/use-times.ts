import { call } from "../api/request.ts";
import { useLoaded } from "./use-loaded.ts";

/**
 * Returns the Unix time of a revision in milliseconds, or undefined if it has none or was compacted.
 */
export type TimeOf = (revision: string | undefined) => number | undefined;

/** Fetches the times of these revisions. */
export function useTimes(revisions: readonly string[]): TimeOf {
  const { value } = useLoaded(
    async () =>
      revisions.length === 0 ? [] : (await call<{ times: readonly number[] }>("times", { revisions })).times,
    [revisions],
  );
  return (revision) => value?.[revisions.indexOf(revision ?? "")] || undefined;
}
