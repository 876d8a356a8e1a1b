import { Contender } from "../ownership/contender.js";
import { Held } from "../ownership/held.js";
import type { HoldKind } from "../ownership/hold-observer.js";
import type { LockOptions } from "../ownership/options.js";
import { ownerOf } from "../ownership/queue.js";
import type { QueueClient } from "../ownership/queue-client.js";
import { exclusiveRules, Taken } from "../ownership/queue-rules.js";

/**
 * A held mutex, read lock or write lock. Locks are granted in FIFO order. A client cannot guarantee mutual
 * exclusion on its own, because it may be paused. Pass the lock as `fence` with every write that it protects,
 * so that the cluster enforces it.
 *
 * @example
 * await using lock = await quorate.lock("/locks/orders");
 * await quorate.put("/orders/1", "paid", { fence: lock });
 */
export class Lock extends Held {
  constructor(contender: Contender) {
    super(contender);
  }

  /** Waits for the lock; see `Quorate.lock`. */
  static async acquire(
    client: QueueClient,
    key: string,
    options: LockOptions,
    hold?: HoldKind,
  ): Promise<Lock> {
    return new Lock(await Contender.acquire(client, key, options.value ?? "", options, { hold }));
  }

  /** Acquires the lock if it has no holder and no waiters; see `Quorate.tryLock`. */
  static async tryAcquire(client: QueueClient, key: string, options: LockOptions): Promise<Lock | undefined> {
    // Check first: an entry that is added and removed again could make another `tryLock` fail on a lock that
    // is free by then.
    if ((await ownerOf(client, key, options)) !== undefined) return undefined;
    const rules = { ...exclusiveRules, blocking: false };
    try {
      return new Lock(await Contender.acquire(client, key, options.value ?? "", options, { rules }));
    } catch (error) {
      if (error instanceof Taken) return undefined;
      throw error;
    }
  }

  /** Releases the lock. Resolves when the next waiter can acquire it. */
  release(): Promise<void> {
    return this.giveUp();
  }
}
