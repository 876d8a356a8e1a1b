import { holdersOf, waitersOf } from "#common/recipes/lock-queues";
import { SessionExpired } from "../../errors/quorate-error.js";
import { abortWith } from "../../process/abort-listeners.js";
import { retryTemporary } from "../../process/retry.js";
import { Contender } from "../ownership/contender.js";
import { Held } from "../ownership/held.js";
import type { LockOptions } from "../ownership/options.js";
import { isQueued, queuePages } from "../ownership/queue.js";
import type { QueueClient } from "../ownership/queue-client.js";
import { exclusiveTurn, type Turn, waitForDelete } from "../ownership/turn.js";
import { atMostOnce, whileWaiting } from "../ownership/waiting.js";

/**
 * A semaphore permit that this client holds. Permits are granted in FIFO order. Pass it as `fence` with every
 * write that only a holder may make.
 *
 * Clients queue for permits. The first client in the queue waits until a permit is free, and takes it with a
 * write that is fenced by its queue entry. A free permit therefore wakes only one client, and the number of
 * holders never exceeds the limit, however long a client is paused.
 *
 * @example
 * await using permit = await quorate.semaphore("/semaphores/db", 5);
 */
export class Permit extends Held {
  /** Waits for a permit; see `Quorate.semaphore`. */
  static async acquire(
    client: QueueClient,
    key: string,
    permits: number,
    options: LockOptions,
  ): Promise<Permit> {
    const value = options.value ?? "";
    const onWait = atMostOnce(options.onWait);
    const semaphore = { client, holders: holdersOf(key), permits, value, onWait };
    return whileWaiting(client, key, options, async (stop) => {
      for (;;) {
        const turn = await Contender.contend(client, waitersOf(key), value, stop, {
          ...exclusiveTurn,
          onWait,
        });
        const taken = await takePermit(semaphore, turn, stop);
        if (taken !== undefined) return new Permit(taken);
      }
    });
  }

  /** Releases the permit. Resolves when the next waiter can acquire it. */
  release(): Promise<void> {
    return this.giveUp();
  }
}

/** The parameters for acquiring a semaphore permit. */
interface Semaphore {
  readonly client: QueueClient;
  /** The directory that contains one entry per held permit. */
  readonly holders: string;
  /** How many permits there are. */
  readonly permits: number;
  /** Value of the entry for this client's permit. */
  readonly value: string | Uint8Array;
  /** Called when no permit is free. */
  readonly onWait: (() => void) | undefined;
}

/**
 * Takes the next permit while first in the queue, then leaves the queue. Undefined if the queue position was
 * lost because the session might have expired but did not; the client then queues again.
 */
async function takePermit(
  semaphore: Semaphore,
  turn: Contender,
  stop: AbortController,
): Promise<Contender | undefined> {
  const { client, holders, value } = semaphore;
  const attempt = new AbortController();
  const forget = abortWith(attempt, [stop.signal, turn.signal]);
  try {
    await waitForFreePermit(semaphore, attempt.signal);
    const taking: Turn = { shared: true, others: [], fence: turn };
    return await Contender.contend(client, holders, value, attempt, taking);
  } catch (error) {
    const { state } = client;
    const lapsed = turn.signal.reason instanceof SessionExpired && state !== "expired" && state !== "closed";
    if (lapsed && !stop.signal.aborted) return undefined;
    throw attempt.signal.aborted ? attempt.signal.reason : error;
  } finally {
    forget();
    // A release that times out continues in the background.
    turn.release().catch(() => undefined);
  }
}

/** Resolves once a permit is free. The caller is first in the queue, so no other client can take it. */
async function waitForFreePermit(semaphore: Semaphore, signal: AbortSignal): Promise<void> {
  const { client, holders, permits, onWait } = semaphore;
  for (;;) {
    const { taken, revision } = await retryTemporary(() => permitsOut(semaphore, signal), signal);
    if (taken < permits) return;
    onWait?.();
    const below = { recursive: true, events: ["delete"] as const, fromRevision: revision + 1, signal };
    await retryTemporary(() => waitForDelete(client, holders, below), signal);
  }
}

/** Counts the held permits, stopping at the semaphore's limit. */
async function permitsOut(
  { client, holders, permits }: Semaphore,
  signal: AbortSignal,
): Promise<{ readonly taken: number; readonly revision: number }> {
  let taken = 0;
  let revision = 0;
  for await (const page of queuePages(client, holders, { keysOnly: true, limit: permits, signal })) {
    revision = page.revision;
    for (const { entry } of page.nodes) if (isQueued(holders, entry)) taken += 1;
    if (taken >= permits) break;
  }
  return { taken, revision };
}
