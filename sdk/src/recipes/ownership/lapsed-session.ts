import { pause } from "../../process/retry.js";
import type { QueueClient } from "./queue-client.js";

// A session has lapsed if it may have expired, by the client's own clock. A contender then takes no ownership
// until a keepalive has succeeded, because the cluster may already have deleted its entry.

/** The delay before checking again whether the session may have expired, in milliseconds. */
const LAPSED_PAUSE_MS = 50;

/** Gives a keepalive some time to succeed. Then rejects if the signal is aborted. */
export async function pauseForKeepAlive(signal: AbortSignal): Promise<void> {
  await pause(LAPSED_PAUSE_MS);
  signal.throwIfAborted();
}

/** Resolves once the session is known to be alive, which may take a successful keepalive. */
export async function untilConfirmed(client: QueueClient, signal: AbortSignal): Promise<void> {
  while (client.lapsed) await pauseForKeepAlive(signal);
}
