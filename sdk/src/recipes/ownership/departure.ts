import { duration } from "../../errors/duration.ts";
import {
  Closed,
  Fenced,
  HistoryChanged,
  OutcomeUnknown,
  SessionExpired,
} from "../../errors/quorate-error.ts";
import type { CallOptions } from "../../process/call-options.ts";
import { pause, RETRY_PAUSE_MS } from "../../process/retry.ts";
import type { QueueEntry } from "./lock-queue.ts";
import type { RecipeClient } from "./recipe-client.ts";

/**
 * Deletes a contender's entry, which would otherwise block the queue for as long as the session lives, and
 * resolves once it is gone. An entry that another client has recreated at the same path is left
 * alone. `onMissing` is called if another client had deleted the entry.
 */
export function leaveQueue(
  client: RecipeClient,
  { key, path, token }: QueueEntry,
  onMissing?: () => void,
): Promise<void> {
  // A shared fence accepts any entry of the queue. A release request may be stored below the entry.
  const own = { fence: { key, token, shared: true }, recursive: true };
  return deleteFromSession((options) => client.kv.delete(path, { ...own, ...options }), onMissing);
}

/**
 * Waits for an entry's removal. Rejects with OutcomeUnknown after the request timeout; the removal continues
 * in the background.
 */
export function untilLeft(client: RecipeClient, key: string, departure: Promise<void>): Promise<void> {
  const { requestTimeoutMs } = client;
  return client.departures.wait(departure, () => {
    const message = `release ${key}: no response within ${duration(requestTimeoutMs)}; the release continues in the background`;
    return new OutcomeUnknown(message, { cause: client.lastError(message) });
  });
}

/**
 * Deletes a key attached to the client's session, by calling `remove`. Retries until the key is gone, because
 * it would otherwise last as long as the session. Never rejects. `onMissing` is called if `remove` is fenced,
 * unless an earlier attempt may have deleted the key.
 */
export async function deleteFromSession(
  remove: (options: CallOptions) => Promise<unknown>,
  onMissing?: () => void,
): Promise<void> {
  for (let mayBeDeleted = false; ;) {
    try {
      await remove({ timeoutMs: Number.POSITIVE_INFINITY });
      return;
    } catch (error) {
      if (error instanceof Fenced && !mayBeDeleted) onMissing?.();
      if (error instanceof Fenced || endsWithSession(error)) return;
      mayBeDeleted ||= error instanceof OutcomeUnknown;
    }
    await pause(RETRY_PAUSE_MS);
  }
}

/**
 * Whether a call failed because the session has ended. Its entry is then removed within the session's TTL
 * and is never recreated, so the outcome of its delete does not matter.
 */
function endsWithSession(error: unknown): boolean {
  const reason = error instanceof OutcomeUnknown ? error.cause : error;
  return reason instanceof SessionExpired || reason instanceof HistoryChanged || reason instanceof Closed;
}
