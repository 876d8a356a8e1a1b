import { retryTemporary } from "../../process/retry.ts";
import type { SessionClient, SessionSource } from "./recipe-client.ts";

/**
 * Waits indefinitely for a live session, for use by long-running recipes. Retries later if too many calls are
 * already waiting. Rejects if no new session will be opened, or if `signal` is aborted.
 */
export function nextSession(
  sessions: SessionSource,
  action: string,
  signal: AbortSignal,
): Promise<SessionClient> {
  return retryTemporary(
    () => sessions.onSession(action, { signal, timeoutMs: Number.POSITIVE_INFINITY }),
    signal,
  );
}
