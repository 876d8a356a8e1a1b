import { isTemporary } from "../../errors/classification.js";
import { DeadlineExceeded, Fenced, type QuorateError } from "../../errors/quorate-error.js";
import { untilDeadline } from "../../process/timeout.js";
import { endsWithSession, leaveQueue } from "./departure.js";
import { type EntryRequest, enterQueue } from "./enter-queue.js";
import { enterAgain, isOnlyKind, rejectRivals } from "./mixed-kinds.js";
import { OwnEntry } from "./own-entry.js";
import { awaitsGrant } from "./ownership-decision.js";
import { type Waiter, waitForOwnership } from "./ownership-wait.js";
import type { QueueEntry } from "./queue.js";
import type { QueueClient } from "./queue-client.js";
import { Taken } from "./queue-rules.js";
import { keepDespiteAbort } from "./waiting.js";

/** Callbacks that report a contender's progress. They do not affect the order of the queue. */
export interface QueueListeners {
  /** Called when the cluster has confirmed the contender's entry. */
  readonly onQueued?: ((entry: QueueEntry) => void) | undefined;
  /** Called when another contender is found to be ahead. */
  readonly onWait?: (() => void) | undefined;
  /** Called when a waiter gives up, with the removal of its entry. */
  readonly onLeave?: ((removal: Promise<void>) => void) | undefined;
}

/** A queue entry whose wait is over, and the watch on it, which the receiver must stop. */
export interface Admitted {
  readonly entry: QueueEntry;
  readonly own: OwnEntry;
}

/**
 * Owns a queue entry from its put until its wait is over: enters the queue, watches the entry, and resolves
 * once `wait` does. Leaves the queue and rejects if `wait` fails or `stop` is aborted. The caller aborts
 * `stop` on a timeout, a cancellation or the end of the session; this function does if the entry is deleted.
 *
 * After an error, it rejects once the entry is removed, so that the caller's next attempt does not find it.
 * An abort never waits for that, and the removal then continues in the background.
 */
export async function waitInQueue(
  client: QueueClient,
  request: EntryRequest,
  { onQueued, onWait, onLeave }: QueueListeners,
  stop: AbortController,
  wait: (waiter: Waiter) => Promise<void> = waitForOwnership,
): Promise<Admitted> {
  const { rules, kind } = request;
  const { signal } = stop;
  const entered = request.entered ?? (await enterQueue(client, request, signal));
  const { entry } = entered;
  onQueued?.(entry);

  const own = new OwnEntry(client, entry, awaitsGrant(entered, rules));
  // The entry may have been deleted because the session was revoked. The response to a removal shows that,
  // and aborts `stop` with the session's error, which takes precedence.
  own.onGone((reason) => {
    void waitForRemoval(client, leaveQueue(client, entry), signal).then(() => stop.abort(reason));
  });
  try {
    const arrival = { token: entry.token, listings: entered.listings };
    if (kind !== undefined && !isOnlyKind(kind, arrival))
      await rejectRivals(client, kind, arrival, rules.blocking, signal);
    await wait({ client, entered, rules, signal, onWait, grant: own.grant });
    signal.throwIfAborted();
    return { entry, own };
  } catch (error) {
    own.stop();
    const removal = leaveQueue(client, entry);
    onLeave?.(removal);
    // Taken is a result, and a temporary error ends a timeout, so both must be prompt.
    if (signal.aborted || error instanceof Taken || isTemporary(error)) throw error;
    // A session that has ended cannot remove anything.
    if (endsWithSession(error)) throw error;
    // Fenced means that a read found the entry missing. As above, a revoked session takes precedence.
    if (!(error instanceof Fenced)) keepDespiteAbort(error);
    await waitForRemoval(client, removal, signal);
    await enterAgain(client, error, signal);
    return waitInQueue(client, { ...request, entered: undefined }, { onQueued, onWait, onLeave }, stop, wait);
  }
}

/** Waits for an entry's removal, but not beyond an abort or the request timeout. Never rejects. */
function waitForRemoval(client: QueueClient, removal: Promise<void>, signal: AbortSignal): Promise<void> {
  const timedOut = (): QuorateError => new DeadlineExceeded("no response to the removal of a queue entry");
  return untilDeadline(removal, client.requestTimeoutMs, timedOut, signal).catch(() => undefined);
}
