import { Contender, type Contention } from "../ownership/contender.ts";
import { Held } from "../ownership/held.ts";
import { unlessTaken } from "../ownership/lock-queue.ts";
import type { LockOptions } from "../ownership/options.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";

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

  /** Waits for the lock, by default a mutex; see `Quorate.lock`. */
  static async acquire(
    client: RecipeClient,
    key: string,
    options: LockOptions,
    contention?: Contention,
  ): Promise<Lock> {
    return new Lock(await Contender.acquire(client, key, options.value ?? "", options, contention));
  }

  /** Acquires a mutex if it has no holder and no waiters; see `Quorate.tryLock`. */
  static tryAcquire(client: RecipeClient, key: string, options: LockOptions): Promise<Lock | undefined> {
    return unlessTaken(Lock.acquire(client, key, options, { mode: { kind: "mutex", onlyIfFree: true } }));
  }

  /** Releases the lock. Resolves when the next waiter can acquire it. */
  override release(): Promise<void> {
    return super.release();
  }
}
