import { duration } from "../../errors/duration.js";
import { Closed, HistoryChanged, OutcomeUnknown, SessionExpired } from "../../errors/quorate-error.js";
import { op } from "../../kv/op.js";
import type { TxnCompare, TxnOp } from "../../kv/txn.js";
import { pause, RETRY_PAUSE_MS } from "../../process/retry.js";
import type { QueueEntry } from "./queue.js";
import type { QueueClient } from "./queue-client.js";

/**
 * Deletes a contender's entry, which would otherwise block the queue for as long as the session lives, and
 * resolves once it is gone. The dependent keys `others` are deleted with it. An entry that another client has
 * recreated at the same path is left alone. `onMissing` is called if another client had deleted the entry.
 */
export function leaveQueue(
  client: QueueClient,
  { path, token }: QueueEntry,
  others: readonly string[] = [],
  onMissing?: () => void,
): Promise<void> {
  // Every release runs this, so it avoids `op` and `compare`, which would validate the SDK's own path.
  // The delete is recursive, because a release request may be stored below the entry.
  const then: TxnOp[] = [{ kind: "delete", path, options: { recursive: true } }];
  for (const other of others) then.push(op.delete(other));
  const target = { attribute: "createRevision", number: token } as const;
  return deleteFromSession(client, { path, recursive: false, relation: "equal", target }, then, onMissing);
}

/**
 * Waits for an entry's removal. Rejects with OutcomeUnknown after the request timeout; the removal continues
 * in the background.
 */
export function untilLeft(client: QueueClient, key: string, departure: Promise<void>): Promise<void> {
  const { requestTimeoutMs } = client;
  return client.departures.wait(departure, () => {
    const message = `release ${key}: no response within ${duration(requestTimeoutMs)}; the release continues in the background`;
    return new OutcomeUnknown(message, { cause: client.lastError(message) });
  });
}

/**
 * Deletes a key attached to the client's session, in a transaction that runs `then` if the compare `own`
 * holds. Retries until the key is gone, because it would otherwise last as long as the session. Never
 * rejects. `onMissing` is called if the compare fails, unless an earlier attempt may have deleted the key.
 */
export async function deleteFromSession(
  client: QueueClient,
  own: TxnCompare,
  then: readonly TxnOp[],
  onMissing?: () => void,
): Promise<void> {
  for (let mayBeDeleted = false; ;) {
    try {
      const timeoutMs = Number.POSITIVE_INFINITY;
      const { succeeded } = await client.txn({ compares: [own], then }, { timeoutMs });
      if (!succeeded && !mayBeDeleted) onMissing?.();
      return;
    } catch (error) {
      if (endsWithSession(error)) return;
      mayBeDeleted ||= error instanceof OutcomeUnknown;
    }
    await pause(RETRY_PAUSE_MS);
  }
}

/**
 * Whether a call failed because the session has ended. Its entry is then removed within the session's TTL
 * and is never recreated, so the outcome of its delete does not matter.
 */
export function endsWithSession(error: unknown): boolean {
  const reason = error instanceof OutcomeUnknown ? error.cause : error;
  return reason instanceof SessionExpired || reason instanceof HistoryChanged || reason instanceof Closed;
}
