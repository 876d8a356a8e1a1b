import { retryTemporary } from "../../process/retry.js";
import type { SessionClient, SessionSource } from "./queue-client.js";

/**
 * Waits for a live session without a time limit, for a recipe that runs as long as its program. When too many
 * calls wait already, it tries again later. Rejects if no session will follow, or once `signal` is aborted.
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
