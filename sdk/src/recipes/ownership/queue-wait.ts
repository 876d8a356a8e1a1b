import { holdersOf } from "#common/recipes/lock-queues";
import { DeadlineExceeded, Fenced, InvalidArgument, type QuorateError } from "../../errors/quorate-error.ts";
import { op } from "../../kv/op.ts";
import { sequentialPath } from "../../kv/sequential-path.ts";
import { pause } from "../../process/retry.ts";
import { unlessAborted, untilDeadline } from "../../process/timeout.ts";
import { leaveQueue } from "./departure.ts";
import { type Entered, type EntryRequest, enterQueue, untilEntered } from "./enter-queue.ts";
import type { QueueEntry } from "./lock-queue.ts";
import { goneError, OwnEntry } from "./own-entry.ts";
import type { RecipeClient } from "./recipe-client.ts";
import { keepDespiteAbort } from "./waiting.ts";

/** The delay before checking again whether the session may have expired, in milliseconds. */
const LAPSED_PAUSE_MS = 50;

/** Callbacks that report a contender's progress. They do not affect the order of the queue. */
export interface QueueListeners {
  /** Called when the cluster has confirmed the contender's entry. */
  readonly onQueued?: ((entry: QueueEntry) => void) | undefined;
  /** Called when another contender is found to be ahead. */
  readonly onWait?: (() => void) | undefined;
  /** Called when a waiter gives up, with the removal of its entry. */
  readonly onLeave?: ((removal: Promise<void>) => void) | undefined;
}

/** A request for a lock. */
export interface LockEntryRequest extends EntryRequest {
  /** The entry, if the caller has put it already. */
  readonly entered: Entered | undefined;
}

/** A queue entry that holds its lock, and the watch on it, which the receiver must stop. */
export interface Admitted {
  readonly entry: QueueEntry;
  readonly own: OwnEntry;
}

/**
 * Owns a queue entry from its put until it holds its lock. The node says so in its response, or later on the
 * watch of the entry. Leaves the queue and rejects if `stop` is aborted. The caller aborts `stop` on a timeout,
 * a cancellation or the end of the session; this function does if the entry is deleted or cannot be watched.
 */
export async function waitInQueue(
  client: RecipeClient,
  request: LockEntryRequest,
  listeners: QueueListeners,
  stop: AbortController,
): Promise<Admitted> {
  const { mode } = request;
  const { signal } = stop;
  const { entry, holdsLock } = request.entered ?? (await enterQueue(client, request, signal));
  listeners.onQueued?.(entry);
  const own = new OwnEntry(client, entry, holdsLock ? undefined : mode);
  /** Set if the node has ended the wait, because the entry can never hold its lock. */
  let refusal: InvalidArgument | undefined;
  // The entry may have been deleted because the session was revoked. The response to a removal shows that,
  // and aborts `stop` with the session's error, which takes precedence.
  own.onGone((reason) => {
    if (reason instanceof InvalidArgument) refusal = reason;
    void waitForRemoval(client, leaveQueue(client, entry), signal).then(() => stop.abort(reason));
  });
  // A semaphore's waiter must write as soon as it is notified, and cannot afford to find a failed node only then.
  const mustMove = !holdsLock && mode.kind === "semaphore";
  const endStandBy = mustMove ? client.standBy() : undefined;
  let entered: Entered;
  try {
    if (!holdsLock) {
      listeners.onWait?.();
      await unlessAborted(own.acquired, signal);
    }
    // If the session may have expired, the cluster may have deleted the entry since. A keepalive will tell.
    while (client.lapsed && !signal.aborted) await pause(LAPSED_PAUSE_MS);
    signal.throwIfAborted();
    if (!mustMove) return { entry, own };
    own.stop();
    entered = await untilEntered(client, moveToHolders(client, request, entry, signal), signal);
  } catch (error) {
    own.stop();
    const removal = leaveQueue(client, entry);
    listeners.onLeave?.(removal);
    keepDespiteAbort(refusal);
    // An abort does not wait. After an error, the caller's next attempt must not find the entry.
    if (signal.aborted) throw refusal ?? error;
    if (!(error instanceof Fenced)) keepDespiteAbort(error);
    await waitForRemoval(client, removal, signal);
    throw error;
  } finally {
    endStandBy?.();
  }
  return waitInQueue(client, { ...request, entered }, listeners, stop);
}

/** Replaces the entry of a semaphore's waiter with a holder's. Only an entry in `held` counts as a permit. */
async function moveToHolders(
  client: RecipeClient,
  { key, value }: EntryRequest,
  waiter: QueueEntry,
  withdraw: AbortSignal,
): Promise<Entered> {
  const holders = holdersOf(key);
  const then = [op.put(holders, value, { sequential: true, lease: "session" }), op.delete(waiter.path)];
  const fence = { key: waiter.key, token: waiter.token, shared: true };
  const { revision: token } = await client
    .txn({ then }, { fence, timeoutMs: Number.POSITIVE_INFINITY, withdraw })
    .catch((error: unknown) => {
      throw error instanceof Fenced ? goneError(client, waiter) : error;
    });
  return { entry: { key: holders, path: sequentialPath(holders, token), token }, holdsLock: true };
}

/** Waits for an entry's removal, but not beyond an abort or the request timeout. Never rejects. */
function waitForRemoval(client: RecipeClient, removal: Promise<void>, signal: AbortSignal): Promise<void> {
  const timedOut = (): QuorateError => new DeadlineExceeded("no response to the removal of a queue entry");
  return untilDeadline(removal, client.requestTimeoutMs, timedOut, signal).catch(() => undefined);
}
