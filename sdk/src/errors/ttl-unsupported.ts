import { InvalidArgument } from "./quorate-error.ts";

/**
 * The lease ID that a put with a TTL carries. A node that knows TTLs ignores it. An older node ignores the TTL
 * instead, and would write a permanent key if it did not reject the put for this lease, which does not exist.
 */
export const ABSENT_LEASE_ID = -7_316_016_016_016_016_016n;

/** Explains an older node's rejection of `ABSENT_LEASE_ID`; undefined for the rejection of any other lease. */
export function ttlUnsupportedError(rejection: string, options?: ErrorOptions): InvalidArgument | undefined {
  if (!rejection.includes(String(ABSENT_LEASE_ID))) return undefined;
  return new InvalidArgument(
    "a put with a TTL needs feature level 16: finish the upgrade of all members",
    options,
  );
}
