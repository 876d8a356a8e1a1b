import { useRef } from "preact/hooks";
import { call } from "../api/request.ts";
import { useLoaded } from "../parts/use-loaded.ts";

/** The application, host and PID of a session; undefined if they are unknown or hidden from the user. */
export type ClientOf = (leaseId: string | undefined) => string | undefined;

/**
 * Loads descriptions of the client processes that own these sessions. Those of other users need one of their
 * entries in a lock's queue: `lockEntries` has its path, by session.
 */
export function useClients(
  leaseIds: readonly (string | undefined)[],
  lockEntries: Readonly<Record<string, string>> = {},
): ClientOf {
  // Skip negative and very large IDs, which belong to leases of etcd clients and never to sessions.
  const ids = [...new Set(leaseIds.map(Number))].filter((id) => Number.isSafeInteger(id) && id > 0).sort();
  const known = useRef<Readonly<Record<string, string>>>({});
  const { value } = useLoaded(
    async () =>
      ids.length === 0 ? {} : await call<Readonly<Record<string, string>>>("clients", { ids, lockEntries }),
    [ids],
  );
  // A session's description never changes, so keep showing the previous results during a reload.
  if (value !== undefined) known.current = value;
  return (leaseId) => known.current[leaseId ?? ""];
}
