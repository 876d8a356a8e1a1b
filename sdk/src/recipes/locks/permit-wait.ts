import { holdersOf } from "#common/recipes/lock-queues";
import { Compacted } from "../../errors/quorate-error.js";
import { retryTemporary } from "../../process/retry.js";
import { unlessAborted } from "../../process/timeout.js";
import { waitForDeletion } from "../ownership/deletion-wait.js";
import { untilConfirmed } from "../ownership/lapsed-session.js";
import type { Waiter } from "../ownership/ownership-wait.js";
import { entriesAhead, isQueued, readSince, rejectItem, retryPagedRead } from "../ownership/queue.js";
import { Taken } from "../ownership/queue-rules.js";
import {
  type Occupancy,
  occupancyOnEntry,
  readOccupancy,
  type Semaphore,
  sharedOccupancy,
} from "./occupancy.js";

/**
 * A semaphore has a queue of waiters and a directory of holders. A waiter takes a permit once the holders and
 * the waiters ahead of it number fewer than the permits. It then replaces its entry with a holder's, in one
 * transaction that fails if the entry is gone. If there is neither a holder nor a waiter, the transaction that
 * would queue a client makes it a holder at once, as if it had queued, counted nobody and moved.
 *
 * Invariant: the holders never exceed the permits, however long a client is paused. Of any set of holders,
 * take the one that queued last. When it counted, each of the others was a holder or a waiter ahead of it,
 * because a client cannot become a holder after it has left the queue. Released SDKs follow a special case of
 * the rule: they count the holders only when no waiter is ahead of them.
 */

/**
 * The number of waiters at the front that follow every change of the semaphore, and can therefore take
 * permits at the same time. Each waiter behind them watches a single entry, so the cost of a release does not
 * grow with the queue.
 */
const FOLLOWERS_MAX = 16;

/** A wait for a permit. */
interface PermitWait extends Semaphore {
  readonly signal: AbortSignal;
}

/** Resolves once the waiter may take a permit. Unless `blocking`, rejects with Taken instead of waiting. */
export async function waitForPermit(wait: PermitWait, { entered, rules, onWait }: Waiter): Promise<void> {
  const { client, permits, signal } = wait;
  const { entry, front } = entered;
  const { blocking } = rules;
  const followers = Math.min(permits, FOLLOWERS_MAX);
  // Undefined after a compaction, when only a linearizable read is known to be new enough.
  let since: number | undefined = entry.token;
  let isListed = front.nodes.some(({ path }) => path === entry.path);
  const start = (): Promise<Occupancy> => {
    if (since === undefined) return readOccupancy(wait, followers, { signal });
    if (!isListed) return sharedOccupancy(wait, followers, since);
    isListed = false;
    return occupancyOnEntry(wait, entered);
  };
  const read = (): Promise<Occupancy> => unlessAborted(start(), signal);
  for (;;) {
    const { holders, waiters, revision }: Occupancy = await (blocking
      ? retryPagedRead(read, signal)
      : read());
    const ahead = waiters.filter(({ createRevision }) => createRevision < entry.token);
    for (const each of ahead) rejectItem(entry.key, each);
    if (holders.length + ahead.length < permits) break;
    if (!blocking) throw new Taken();
    onWait?.();
    if (ahead.length < followers) {
      const before = new Set([...holders, ...ahead].map(({ path }) => path));
      if (await retryTemporary(() => follow(wait, before, revision), signal)) break;
      since = undefined;
      continue;
    }
    const options = { ...readSince(revision), signal };
    const near = await retryPagedRead(() => entriesAhead(client, entry, followers, options), signal);
    const awaited = near.ahead.at(-followers);
    since =
      awaited === undefined
        ? near.revision
        : await waitForDeletion(client, awaited, near.firstRevision, signal);
  }
  await untilConfirmed(client, signal);
}

/**
 * Applies the changes after `revision` to the holders and earlier waiters, until a permit is free. Resolves
 * with false if the changes were compacted.
 */
async function follow(
  { client, key, permits, signal }: PermitWait,
  known: ReadonlySet<string>,
  revision: number,
): Promise<boolean> {
  const before = new Set(known);
  const end = client.standBy?.();
  try {
    const options = { recursive: true, fromRevision: revision + 1, signal, watchesQueue: true };
    for await (const event of client.watch(key, options)) {
      // A new holder's put precedes the delete of its waiter, so the count is never too low.
      if (event.kind === "delete") before.delete(event.path);
      else if (isQueued(holdersOf(key), event.entry)) before.add(event.path);
      if (before.size < permits) return true;
    }
  } catch (error) {
    if (!(error instanceof Compacted)) throw error;
  } finally {
    end?.();
  }
  return false;
}
