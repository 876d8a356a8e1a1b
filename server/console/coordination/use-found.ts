import type { Found, Me } from "../api/messages.js";
import { call } from "../api/request.js";
import { type Loaded, useLoaded } from "../parts/use-loaded.js";

/** Poll interval in milliseconds. It is long because each poll lists many directories. */
const POLL_MS = 10_000;

/** Finds all directories of the given kind that the user may see. */
export function useFound<Of>(
  kind: "queues" | "configurations" | "work-groups" | "services",
  me: Me,
  everyMs = POLL_MS,
): Loaded<Found<Of>> {
  const { places = [] } = me;
  return useLoaded(
    async () => {
      const answers = await Promise.all(places.map((path) => call<Found<Of>>(kind, { path })));
      return {
        found: answers.flatMap(({ found }) => found),
        isAll: answers.every(({ isAll }) => isAll),
      };
    },
    [kind, places],
    everyMs,
  );
}
