import { Handle } from "../process/handle.js";
import { RejectionWarning } from "../process/rejection-warning.js";
import { Barrier } from "../recipes/barriers/barrier.js";
import type { CacheSource } from "../recipes/cache/subtree-feed.js";
import { Leadership } from "../recipes/election/leadership.js";
import { Lock } from "../recipes/locks/lock.js";
import { MultiLock } from "../recipes/locks/multi-lock.js";
import { acquireReadLock, acquireWriteLock } from "../recipes/locks/read-write-lock.js";
import { Permit } from "../recipes/locks/semaphore.js";
import { runOnce, withWaitLimit } from "../recipes/locks/with-lock.js";
import type {
  AcquireOptions,
  RunLockedOptions,
  RunOptions,
  WithLockOptions,
} from "../recipes/ownership/options.js";
import type { SessionClient } from "../recipes/ownership/queue-client.js";
import { type OwnedWork, runWhileOwned } from "../recipes/ownership/run-while-owned.js";
import { PartitionWorker } from "../recipes/partitions/partition-worker.js";
import { clientCalls } from "./arguments.js";
import type { CallRoutes } from "./call-routes.js";
import type { Quorate } from "./quorate.js";

/**
 * The client's recipe methods, whose keys are attached to the current session or recreated on each new one.
 */
export abstract class SessionRecipes extends Handle implements CacheSource {
  /** Routes each call to the session that should run it. */
  protected abstract get routes(): CallRoutes;
  // Required by the recipes that cache a subtree.
  abstract readonly readers: CacheSource["readers"];
  abstract get historyId(): string | undefined;
  abstract get latest(): CacheSource;
  abstract readonly histories: CacheSource["histories"];
  abstract get requestTimeoutMs(): number;

  async lock(...given: Parameters<Quorate["lock"]>): Promise<Lock> {
    const [queue, taken] = clientCalls.lock(...given);
    return this.routes.toOwn("lock", taken, (client, left) => Lock.acquire(client, queue, left));
  }

  async tryLock(...given: Parameters<Quorate["tryLock"]>): Promise<Lock | undefined> {
    const [queue, taken] = clientCalls.tryLock(...given);
    return this.routes.toOwn("tryLock", taken, (client, left) => Lock.tryAcquire(client, queue, left));
  }

  async withLock<Result>(
    ...given: [key: string, work: OwnedWork<Lock, Result>, options?: WithLockOptions]
  ): Promise<Result> {
    const [queue, , { holdMaxMs, ...taken }] = clientCalls.withLock(...given);
    const lock = await this.routes.toOwn("withLock", withWaitLimit(taken), (client, left) =>
      Lock.acquire(client, queue, left),
    );
    return runOnce(lock, given[1], { signal: taken.signal, holdMaxMs });
  }

  async readLock(...given: Parameters<Quorate["readLock"]>): Promise<Lock> {
    const [queue, taken] = clientCalls.readLock(...given);
    return this.routes.toOwn("readLock", taken, (client, left) => acquireReadLock(client, queue, left));
  }

  async writeLock(...given: Parameters<Quorate["writeLock"]>): Promise<Lock> {
    const [queue, taken] = clientCalls.writeLock(...given);
    return this.routes.toOwn("writeLock", taken, (client, left) => acquireWriteLock(client, queue, left));
  }

  async lockAll(...given: Parameters<Quorate["lockAll"]>): Promise<MultiLock> {
    const [keys, taken] = clientCalls.lockAll(...given);
    return this.routes.toOwn("lockAll", taken, (client, left) => MultiLock.acquire(client, keys, left));
  }

  async semaphore(...given: Parameters<Quorate["semaphore"]>): Promise<Permit> {
    const [queue, permits, taken] = clientCalls.semaphore(...given);
    return this.routes.toOwn("semaphore", taken, (client, left) =>
      Permit.acquire(client, queue, permits, left),
    );
  }

  async trySemaphore(...given: Parameters<Quorate["trySemaphore"]>): Promise<Permit | undefined> {
    const [queue, permits, taken] = clientCalls.trySemaphore(...given);
    return this.routes.toOwn("trySemaphore", taken, (client, left) =>
      Permit.tryAcquire(client, queue, permits, left),
    );
  }

  async runWhileLeading<Result>(
    ...given: [key: string, name: string, work: OwnedWork<Leadership, Result>, options?: RunOptions]
  ): Promise<Result | undefined> {
    const [queue, candidate, , taken] = clientCalls.runWhileLeading(...given);
    const warning = new RejectionWarning(`runWhileLeading ${queue}: cannot campaign`);
    const lead = (client: SessionClient, waiting: AcquireOptions): Promise<Leadership> =>
      warning.of(Leadership.campaign(client, queue, candidate, waiting));
    return runWhileOwned(this.routes, "runWhileLeading", lead, given[2], taken);
  }

  async runWhileLocked<Result>(
    ...given: [key: string, work: OwnedWork<Lock, Result>, options?: RunLockedOptions]
  ): Promise<Result | undefined> {
    const [queue, , { value, ...taken }] = clientCalls.runWhileLocked(...given);
    const warning = new RejectionWarning(`runWhileLocked ${queue}: cannot acquire the lock`);
    const lock = (client: SessionClient, waiting: AcquireOptions): Promise<Lock> =>
      warning.of(Lock.acquire(client, queue, { ...waiting, value }));
    return runWhileOwned(this.routes, "runWhileLocked", lock, given[1], taken);
  }

  async campaign(...given: Parameters<Quorate["campaign"]>): Promise<Leadership> {
    const [queue, candidate, taken] = clientCalls.campaign(...given);
    return this.routes.toOwn("campaign", taken, (client, left) =>
      Leadership.campaign(client, queue, candidate, left),
    );
  }

  async barrier(...given: Parameters<Quorate["barrier"]>): Promise<Barrier> {
    const [queue, parties, taken] = clientCalls.barrier(...given);
    return this.routes.toOwn("barrier", taken, (client, left) =>
      Barrier.enter(client, this, queue, parties, left),
    );
  }

  async partitions(...given: Parameters<Quorate["partitions"]>): Promise<PartitionWorker> {
    const [root, count, , taken] = clientCalls.partitions(...given);
    return PartitionWorker.join(this, this.routes, root, count, given[2], taken);
  }
}
