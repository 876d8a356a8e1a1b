import type { Found, Me } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { type Loaded, useLoaded } from "../parts/use-loaded.ts";
import { searchedPath } from "./searched-path.ts";

/** Poll interval in milliseconds. It is long because each poll reads the names of many keys. */
const POLL_MS = 10_000;

/**
 * Finds the things of the given kind that the user may see. The search is bounded, so if it stops early and
 * `filter` is a path, a second one starts there.
 */
export function useFound<Of extends { readonly path: string }>(
  kind: "locks" | "queues" | "configurations" | "work-groups" | "services" | "jobs",
  me: Me,
  filter: string,
  everyMs = POLL_MS,
): Loaded<Found<Of>> {
  const { places = [] } = me;
  const general = useLoaded(() => call<Found<Of>>(kind, {}), [kind, places], everyMs);
  // Any directory can be shown as a service, even one that the search does not recognize.
  const isNeeded = general.value?.isAll === false || kind === "services";
  const path = isNeeded ? searchedPath(filter) : undefined;
  const atPath = useLoaded(
    async () => (path === undefined ? undefined : await call<Found<Of>>(kind, { path })),
    [kind, path],
    path === undefined ? undefined : everyMs,
  );
  const byPath = new Map(
    [general, atPath].flatMap(({ value }) => value?.found ?? []).map((each) => [each.path, each]),
  );
  const found = [...byPath.values()].sort((a, b) => (a.path < b.path ? -1 : 1));
  return {
    // A complete search of the path is not enough, because the filter also matches directories outside it.
    value: general.value && { found, isAll: general.value.isAll && atPath.value?.isAll !== false },
    problem: general.problem ?? atPath.problem,
    reload() {
      general.reload();
      atPath.reload();
    },
  };
}
