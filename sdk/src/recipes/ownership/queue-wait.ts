import { DeadlineExceeded, Fenced, type QuorateError } from "../../errors/quorate-error.js";
import { untilDeadline } from "../../process/timeout.js";
import { leaveQueue } from "./departure.js";
import { warnOfMixedKinds } from "./mixed-kinds.js";
import { OwnEntry } from "./own-entry.js";
import type { QueueEntry } from "./queue.js";
import type { QueueClient } from "./queue-client.js";
import { awaitsNotification, enterQueue, type Turn, waitForTurn } from "./turn.js";

/** A queue entry whose wait is over, and the watch on it, which the receiver must stop. */
export interface Admitted {
  readonly entry: QueueEntry;
  readonly own: OwnEntry;
}

/**
 * Joins the queue for `key`, and resolves once `wait` does. Leaves the queue and rejects if `wait` fails or
 * `stop` is aborted. Deleting the queue entry aborts `stop`.
 */
export async function waitInQueue(
  client: QueueClient,
  key: string,
  value: string | Uint8Array,
  stop: AbortController,
  turn: Turn,
  wait = waitForTurn,
): Promise<Admitted> {
  const entered = await enterQueue(client, key, value, stop.signal, turn);
  const { entry } = entered;
  turn.onQueued?.(entry);
  if (!turn.shared && turn.lock === undefined) warnOfMixedKinds(client, entered);
  const own = new OwnEntry(client, entry, awaitsNotification(entered, turn));
  own.onGone((reason) => void leftQueue(client, entry, stop.signal).then(() => stop.abort(reason)));
  try {
    await wait(client, entered, stop.signal, turn, own.grant);
    stop.signal.throwIfAborted();
    return { entry, own };
  } catch (error) {
    own.stop();
    const left = leftQueue(client, entry, stop.signal, turn);
    if (error instanceof Fenced && !stop.signal.aborted) await left;
    throw error;
  }
}

/**
 * Leaves the queue and waits for the response, bounded by `signal` and the request timeout. The response
 * distinguishes a deleted entry from a revoked session, whose error takes precedence.
 */
function leftQueue(client: QueueClient, entry: QueueEntry, signal: AbortSignal, turn?: Turn): Promise<void> {
  const timedOut = (): QuorateError => new DeadlineExceeded(`${entry.key}: no response`);
  const left = leaveQueue(client, entry);
  turn?.onLeave?.(left);
  return untilDeadline(left, client.requestTimeoutMs, timedOut, signal).catch(() => undefined);
}
