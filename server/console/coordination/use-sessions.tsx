import { useLayoutEffect, useState } from "preact/hooks";
import type { Holdings } from "../api/messages.js";
import { call } from "../api/request.js";
import { useLoaded } from "../parts/use-loaded.js";

/** The minimum interval between polls, in milliseconds. */
const POLL_MS = 2_000;

/** Loads the sessions and leases, a page at a time. */
export function useSessions() {
  const [pages, setPages] = useState<readonly string[]>(["0"]);
  const after = pages.at(-1);
  const loaded = useLoaded(() => call<Holdings>("holdings", { after }), [after], POLL_MS);
  const next = loaded.value?.after;
  const isPastEnd = loaded.value?.leases.length === 0 && next === undefined && pages.length > 1;
  useLayoutEffect(() => {
    if (isPastEnd) setPages((before) => before.slice(0, -1));
  }, [isPastEnd]);
  const pager = (next !== undefined || pages.length > 1) && (
    <p class="actions">
      <button type="button" disabled={pages.length === 1} onClick={() => setPages(pages.slice(0, -1))}>
        Previous page
      </button>
      <button type="button" disabled={next === undefined} onClick={() => setPages([...pages, next ?? "0"])}>
        Next page
      </button>
    </p>
  );
  return { ...loaded, pager };
}
