import { useLayoutEffect } from "preact/hooks";
import type { Holdings } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { Pager, usePages } from "../parts/pager.tsx";
import { useLoaded } from "../parts/use-loaded.ts";

/** The minimum interval between polls, in milliseconds. */
const POLL_MS = 2_000;

/** Loads the sessions and leases, a page at a time. */
export function useSessions() {
  const pages = usePages("0");
  const { cursor: after, back } = pages;
  const loaded = useLoaded(() => call<Holdings>("holdings", { after }), [after], POLL_MS);
  const next = loaded.value?.after;
  const isPastEnd = loaded.value?.leases.length === 0 && next === undefined;
  useLayoutEffect(() => {
    if (isPastEnd) back?.();
  }, [isPastEnd]);
  const pager = (next !== undefined || back !== undefined) && (
    <Pager titles={["Previous page", "Next page"]} pages={pages} next={next} />
  );
  return { ...loaded, pager };
}
