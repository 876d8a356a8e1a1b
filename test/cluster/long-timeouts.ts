import { WAIT_TIMEOUT_MS } from "../eventually.ts";

// Timeouts for tests without faults. A busy machine does not reach them, so such a test meets no election,
// deadline or expiry.

/** Not longer, because a cluster's first election waits for a fraction of the election timeout. */
export const longNodeFlags: readonly string[] = ["--election-timeout-ms", "5000"];

/** Options for `connect`. */
export const longClientTimeouts = {
  connectTimeoutMs: WAIT_TIMEOUT_MS,
  requestTimeoutMs: WAIT_TIMEOUT_MS,
  sessionTtlMs: WAIT_TIMEOUT_MS,
} as const;

/** The client addresses of the running nodes that have these timeouts. */
export const longTimeoutEndpoints = new Set<string>();

/** Returns the environment variables for a command that calls `endpoints`. */
export function commandTimeoutsFor(endpoints: readonly string[]): NodeJS.ProcessEnv {
  const isLong = endpoints.some((endpoint) => longTimeoutEndpoints.has(endpoint));
  return isLong ? { QUORATE_TIMEOUT: `${WAIT_TIMEOUT_MS}ms` } : {};
}
