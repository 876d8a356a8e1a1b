import type { Quorate } from "#sdk";
import type { StatusResult } from "./cluster-view.ts";

/** How long a node may take to report its status, in milliseconds: a dead one must not hold up the others. */
export const NODE_STATUS_TIMEOUT_MS = 1_000;

/** Requests the status of all endpoints concurrently. */
export async function fetchStatuses(
  client: Quorate,
  endpoints: readonly string[],
): Promise<Map<string, StatusResult>> {
  const responses = endpoints.map(async (endpoint) => {
    const response: StatusResult = await client
      .status(endpoint, { timeoutMs: NODE_STATUS_TIMEOUT_MS })
      .catch((error: unknown) => ({ problem: problemOf(endpoint, error) }));
    return [endpoint, response] as const;
  });
  return new Map(await Promise.all(responses));
}

/**
 * Describes why a request to an endpoint failed, omitting the endpoint, which is displayed separately. After
 * a timeout, describes the last attempt's error.
 */
export function problemOf(endpoint: string, error: unknown): string {
  const reason = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  const message = reason instanceof Error ? reason.message : String(reason);
  return message.replace(`${endpoint}: `, "").trim();
}
