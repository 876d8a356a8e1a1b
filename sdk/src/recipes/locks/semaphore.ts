import { holdersOf, waitersOf } from "#common/recipes/lock-queues";
import { Contender } from "../ownership/contender.js";
import { leaveQueue } from "../ownership/departure.js";
import { Held } from "../ownership/held.js";
import { untilConfirmed } from "../ownership/lapsed-session.js";
import type { LockOptions } from "../ownership/options.js";
import type { Waiter } from "../ownership/ownership-wait.js";
import type { QueueEntry } from "../ownership/queue.js";
import type { QueueClient } from "../ownership/queue-client.js";
import { type KindRule, type QueueRules, Taken } from "../ownership/queue-rules.js";
import { type Admitted, waitInQueue } from "../ownership/queue-wait.js";
import { WaitAccount } from "../ownership/wait-account.js";
import { atMostOnce, whileWaiting } from "../ownership/waiting.js";
import { readOccupancy } from "./occupancy.js";
import { waitForPermit } from "./permit-wait.js";

/**
 * A semaphore permit that this client holds. Pass it as `fence` with every write that only a holder may make.
 * A permit is reserved for each earlier waiter, so no client is overtaken.
 *
 * @example
 * await using permit = await quorate.semaphore("/semaphores/db", 5);
 */
export class Permit extends Held {
  /** Waits for a permit; see `Quorate.semaphore`. Unless `blocking`, rejects with Taken instead. */
  static acquire(
    client: QueueClient,
    key: string,
    permits: number,
    options: LockOptions,
    blocking = true,
  ): Promise<Permit> {
    const { value = "", holdMaxMs } = options;
    const account = new WaitAccount(client, options.timeoutMs);
    const onQueued = account.request(key, [holdersOf(key), waitersOf(key)]);
    const listeners = { onQueued, onWait: atMostOnce(options.onWait) };
    const rules: QueueRules = { shared: true, others: [], blocking };
    const waiting: KindRule = {
      key,
      own: ["held", "turn"],
      rivals: [["exclusive", "etcd"], ["read"], ["write"]],
    };
    // No other kind stays behind a waiter, except an etcd client, which would not wait for the newer entry.
    const holding: KindRule = { key, own: [], rivals: [["etcd"]] };
    const holders = holdersOf(key);
    const isHolder = (entry: QueueEntry): boolean => entry.key === holders;
    const acquire = async (stop: AbortController): Promise<Permit> => {
      const { signal } = stop;
      const wait = (waiter: Waiter): Promise<void> =>
        isHolder(waiter.entered.entry)
          ? untilConfirmed(client, signal)
          : waitForPermit({ client, key, permits, signal }, waiter);
      const permitOf = (held: Admitted) => new Permit(new Contender(client, held, true, holdMaxMs, "permit"));
      const asWaiter = {
        key: waitersOf(key),
        value,
        rules: { ...rules, others: [holders] },
        kind: waiting,
        shortcut: holders,
      };
      const admitted = await waitInQueue(client, asWaiter, listeners, stop, wait);
      const { entry, own } = admitted;
      if (isHolder(entry)) return permitOf(admitted);
      own.stop();
      try {
        const asHolder = { key: holders, value, rules, kind: holding, preconditions: { replaces: entry } };
        return permitOf(await waitInQueue(client, asHolder, listeners, stop, wait));
      } catch (error) {
        void leaveQueue(client, entry);
        throw error;
      }
    };
    return whileWaiting(client, key, options, acquire, account);
  }

  /** Takes a permit if one is free; see `Quorate.trySemaphore`. */
  static async tryAcquire(
    client: QueueClient,
    key: string,
    permits: number,
    options: LockOptions,
  ): Promise<Permit | undefined> {
    // Check first: an entry that is added and removed again would reserve a permit meanwhile.
    const { signal, timeoutMs } = options;
    const { holders, waiters } = await readOccupancy({ client, key, permits }, 0, { signal, timeoutMs });
    if (holders.length + waiters.length >= permits) return undefined;
    try {
      return await Permit.acquire(client, key, permits, options, false);
    } catch (error) {
      if (error instanceof Taken) return undefined;
      throw error;
    }
  }

  /** Releases the permit. Resolves when the next waiter can acquire it. */
  release(): Promise<void> {
    return this.giveUp();
  }
}
