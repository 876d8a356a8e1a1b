import type { Auth } from "../auth/auth.ts";
import type { Cluster } from "../cluster/cluster.ts";
import type { MutationId } from "../errors/quorate-error.ts";
import type { Entry } from "../kv/entry.ts";
import type { HistoryOptions, Version } from "../kv/history.ts";
import type {
  DeleteOptions,
  GetOptions,
  JointOwnership,
  ListOptions,
  MutationOptions,
  Ownership,
  PutOptions,
} from "../kv/options.ts";
import type { DeleteOutcome, Listing, PutOutcome, TxnOutcome } from "../kv/outcome.ts";
import type { TxnSpec } from "../kv/txn.ts";
import type { Walk, WalkOptions } from "../kv/walk.ts";
import type { Lease } from "../lease/lease.ts";
import type { Leases } from "../lease/leases.ts";
import type { ConnectionState } from "../options/options.ts";
import type { CallOptions } from "../process/call-options.ts";
import type { Barrier } from "../recipes/barriers/barrier.ts";
import type { Condition } from "../recipes/barriers/until.ts";
import type { Cache } from "../recipes/cache/cache.ts";
import type { CacheOptions } from "../recipes/cache/cache-options.ts";
import type { Config } from "../recipes/config/config.ts";
import type { ConfigOptions } from "../recipes/config/config-options.ts";
import type { Schemas } from "../recipes/config/schemas.ts";
import type { DiscoveredService } from "../recipes/discovery/discovered-service.ts";
import type { DiscoverOptions, RegisterOptions } from "../recipes/discovery/options.ts";
import type { Registration } from "../recipes/discovery/registration.ts";
import type { CampaignOptions, Leadership } from "../recipes/election/leadership.ts";
import type { Leader, ObserveOptions } from "../recipes/election/observe.ts";
import type { DetachedLock, DetachedLockId } from "../recipes/locks/detached-lock.ts";
import type { Lock } from "../recipes/locks/lock.ts";
import type { MultiLock } from "../recipes/locks/multi-lock.ts";
import type { Permit } from "../recipes/locks/semaphore.ts";
import type { FencedWrites } from "../recipes/ownership/fenced-writes.ts";
import type {
  AcquireOptions,
  DetachedLockOptions,
  LockOptions,
  ReleaseRequestOptions,
  RunLockedOptions,
  RunOptions,
  WithLockOptions,
} from "../recipes/ownership/options.ts";
import type { OwnedWork } from "../recipes/ownership/run-while-owned.ts";
import type { LockContenders } from "../recipes/ownership/who.ts";
import type { PartitionsOptions } from "../recipes/partitions/options.ts";
import type { Partition } from "../recipes/partitions/partition.ts";
import type { PartitionWorker } from "../recipes/partitions/partition-worker.ts";
import type { MessageQueue } from "../recipes/queues/message-queue.ts";
import type { QueueOptions } from "../recipes/queues/options.ts";
import type { CronWork } from "../recipes/schedule/every-cron.ts";
import type { CronOptions } from "../recipes/schedule/options.ts";
import type { IdAllocator } from "../recipes/stm/id-allocator.ts";
import type { IdOptions } from "../recipes/stm/options.ts";
import type { TransactionWork } from "../recipes/stm/transact.ts";
import type { LockManager } from "../recipes/web-locks/lock-manager.ts";
import type { MutationOutcome } from "../session/mutation-outcome.ts";
import type { ListNamesOptions, Names, Quotas, SubtreeStat } from "../space/space.ts";
import type {
  ProgressWatchOptions,
  Watch,
  WatchEvent,
  WatchOptions,
  WatchProgress,
} from "../watch/watch-event.ts";

/**
 * A client of a cluster. With a session (the default), every mutation is applied exactly once, even if it has
 * to be resent, and keys, locks and leaderships can be tied to the session's lifetime. Failed calls reject
 * with a `QuorateError`, whose `outcome` says whether the call may have had an effect.
 */
export interface Quorate extends Cluster, Leases, AsyncDisposable {
  /** The ID of the session, which is also its lease ID; 0 without a session. */
  readonly sessionId: number;
  /**
   * The cluster's history ID, as 16 hexadecimal digits. Store it with any revision from which another client
   * will continue. Undefined before the first response, and while the cluster has no history ID: briefly
   * after it first starts, and while a member runs a version without history IDs.
   */
  readonly historyId: string | undefined;
  /**
   * The state of the session. `expired` is followed by `connected` with a new session. If `reopenSession` is
   * false or the history ID has changed, every call fails with SessionExpired or HistoryChanged instead, and
   * you need a new client.
   */
  readonly state: ConnectionState;
  /**
   * Aborted when the session has expired or was closed, or as soon as it may have expired according to the
   * client's conservative clock. In the last case, the client still tries to resume the session and continues
   * if that succeeds, but this signal stays aborted. A new session has a new signal.
   */
  readonly sessionSignal: AbortSignal;
  /** Reads one key; undefined when it does not exist. */
  get(path: string, options?: GetOptions): Promise<Entry | undefined>;
  /**
   * Reads the direct children of a path or, with `recursive`, every entry below it, at one revision. Throws
   * TooLarge above 100,000 nodes or 64 MiB, and Compacted if that revision is compacted meanwhile. With
   * `limit`, it reads one page.
   */
  list(path: string, options?: ListOptions): Promise<Listing>;
  /**
   * Iterates over a key and all keys below it in path order, at one revision, fetching one page at a time.
   * Throws Compacted if that revision is compacted during the iteration.
   */
  walk(path: string, options?: WalkOptions): Walk;
  /**
   * Reads the versions of a key linearizably, oldest first, deletes included, fetching a page at a time as
   * you iterate. Throws Compacted when some versions from `fromRevision` on have been compacted.
   */
  history(path: string, options?: HistoryOptions): AsyncGenerator<Version, void, undefined>;
  /**
   * Counts the keys and bytes of a subtree, which is a key and everything below it. The read is linearizable.
   */
  stat(path: string, options?: CallOptions): Promise<SubtreeStat>;
  /**
   * Lists the keys at any depth below a path, without their values. Unlike `list`, it skips those that the user
   * may not list, instead of rejecting. The read is linearizable.
   */
  listNames(path: string, options?: ListNamesOptions): Promise<Names>;
  /** Quotas, which limit the size of subtrees. */
  readonly quota: Quotas;
  /** Users, roles and tokens. */
  readonly auth: Auth;
  /**
   * Writes one key. Throws CompareFailed if `ifModRevision` does not match, and Fenced if `fence` is stale.
   * With `ttlMs`, the key expires.
   */
  put(path: string, value: string | Uint8Array, options?: PutOptions): Promise<PutOutcome>;
  /**
   * Deletes one key or, with `recursive`, a whole subtree. Deleting a key that does not exist is not an
   * error.
   */
  delete(path: string, options?: DeleteOptions): Promise<DeleteOutcome>;
  /**
   * Evaluates the comparisons, then applies one of two lists of operations atomically. Throws Fenced if
   * `fence` is stale, regardless of the comparisons.
   */
  txn(spec: TxnSpec, options?: MutationOptions): Promise<TxnOutcome>;
  /**
   * Runs an optimistic transaction. `work` reads and writes keys, and its writes are committed if none of the
   * keys that it read has changed; otherwise `work` runs again. Resolves with the result of `work`. If `work`
   * throws, nothing is written. Transactions of one client that use the same key run one at a time.
   * `timeoutMs` limits the whole call, including retries. Without it, the client's default timeout counts
   * from the latest response, so that contention makes calls slower but does not fail them. Rejects with
   * CompareFailed after 300 conflicts, and with any error of `txn`. It does not retry after OutcomeUnknown.
   */
  transact<Result>(work: TransactionWork<Result>, options?: MutationOptions): Promise<Result>;
  /**
   * Returns the outcome of the `mutation` of an OutcomeUnknown error. Any client can call this. The outcome
   * is final: if the mutation has not been applied yet, this call prevents it from being applied. The servers
   * keep the result until it has been queried, or until the client that sent the mutation has issued about
   * 32,000 more operations.
   */
  outcome(mutation: MutationId, options?: CallOptions): Promise<MutationOutcome>;
  /**
   * Watches a key or subtree. The watch starts shortly after this call, and no later than the first write that
   * this client begins after it. So it delivers that write and every later change, such as another client's
   * reply. A write that fails with OutcomeUnknown does not count. With `fromRevision` the start is exact, and
   * with `initial` the current entries stand for all earlier changes. The watch survives reconnects: it
   * delivers each revision once, in order.
   */
  watch(path: string, options: ProgressWatchOptions): Watch<WatchEvent | WatchProgress>;
  /** Watches a key or subtree, without progress notifications. */
  watch(path: string, options?: WatchOptions): Watch;
  /**
   * Creates a local copy of a subtree and keeps it up to date, for data that the application reads often.
   * Resolves when the copy is complete. The copy survives reconnects, compaction and a
   * change of the history ID. Rejects with TooLarge if the subtree exceeds the limits in the options.
   */
  cache(path: string, options?: CacheOptions): Promise<Cache>;
  /**
   * Loads the documents in a directory, one for each schema, and keeps them up to date. Resolves with the
   * current version or, if that is invalid, with the newest valid version that is kept. Rejects with
   * InvalidDocument if no version is valid, and with HistoryChanged if the client's cluster was replaced by
   * one that has no documents there yet. In both cases, a `fallback` is used instead.
   */
  config<Of extends Schemas>(path: string, schemas: Of, options?: ConfigOptions): Promise<Config<Of>>;
  /**
   * Grants a lease and keeps it alive. `ttlMs` is its time to live in milliseconds, at most 24 hours; less
   * than 1,000 is raised to 1,000.
   */
  lease(ttlMs: number, options?: MutationOptions): Promise<Lease>;
  /**
   * Waits for a mutex, runs `work` at most once while holding it, and releases it whatever happens. Pass the
   * lock as the `fence` of each write; it is also the default for those that `work` makes itself. Resolves
   * with the result of `work`, or rejects with its error. Rejects with DeadlineExceeded, without running
   * `work`, if the lock is not acquired within `timeoutMs`, 30 s by default. If the lock was or may have been
   * lost, aborts the signal of `work`, waits for `work`, and rejects with Fenced or SessionExpired even if
   * `work` has returned; after `close`, it rejects with Closed. After `holdMaxMs`, it does not wait for
   * `work`. Once `work` has started, every QuorateError has the outcome `unknown`. For shared and exclusive
   * work, use `lockManager`.
   */
  withLock<Result>(key: string, work: OwnedWork<Lock, Result>, options?: WithLockOptions): Promise<Result>;
  /**
   * Runs `work` under up to 100 mutexes, which it acquires like `lockAll`. The writes of `work` are fenced by
   * all of them, and the loss of one counts as the loss of all.
   */
  withLock<Result>(
    keys: readonly string[],
    work: OwnedWork<MultiLock, Result>,
    options?: WithLockOptions,
  ): Promise<Result>;
  /**
   * Waits for a mutex. `timeoutMs` bounds the wait; by default it is unbounded. The `wait` of its
   * DeadlineExceeded says who held the lock, or that no node responded. Rejects with InvalidArgument while
   * the key is in use as a read-write lock or a semaphore.
   */
  lock(key: string, options?: LockOptions): Promise<Lock>;
  /** Acquires a mutex if it has no holder and no waiters; otherwise resolves with undefined immediately. */
  tryLock(key: string, options?: LockOptions): Promise<Lock | undefined>;
  /**
   * Waits for a mutex that outlives this client, in the same queue as `lock`. It is held until `releaseLock`,
   * or until `ttlMs` pass without `renewLock`; nothing renews it automatically. `ttlMs` is at most 24 hours,
   * and less than 1,000 is raised to 1,000. `timeoutMs` bounds the wait, and is 30 s by default.
   */
  lockDetached(key: string, ttlMs: number, options?: DetachedLockOptions): Promise<DetachedLock>;
  /** Like `lockDetached`, but resolves with undefined immediately if the mutex has a holder or a waiter. */
  tryLockDetached(
    key: string,
    ttlMs: number,
    options?: DetachedLockOptions,
  ): Promise<DetachedLock | undefined>;
  /**
   * Restarts the TTL of a detached lock, and resolves with that TTL in milliseconds. Throws Fenced if the
   * lock is no longer held. Needs no session.
   */
  renewLock(lock: DetachedLock, options?: CallOptions): Promise<number>;
  /**
   * Releases a detached lock. Resolves with false if it was no longer held, and never affects a later holder.
   * Its `key` and `token` are enough. Rejects with InvalidArgument if they belong to a lock that is not
   * detached. Needs no session.
   */
  releaseLock(lock: DetachedLock | DetachedLockId, options?: CallOptions): Promise<boolean>;
  /**
   * Waits for a read lock. Any number of readers can hold it together, but never while there is a writer. A
   * reader that arrives after a waiting writer waits for that writer.
   */
  readLock(key: string, options?: LockOptions): Promise<Lock>;
  /** Waits for the write lock of the same key, which excludes every reader and writer. */
  writeLock(key: string, options?: LockOptions): Promise<Lock>;
  /**
   * Returns the standard Web Locks API for the read-write locks in a directory. Use it in place of
   * `navigator.locks`, to exclude other processes and machines too.
   */
  lockManager(directory: string): LockManager;
  /**
   * Returns the holders and waiters of a lock, semaphore or election, as `quorate who` shows them. The
   * read is linearizable, and needs no session. Rejects with PermissionDenied unless the user may read the
   * key's subtree.
   */
  who(key: string, options?: CallOptions): Promise<LockContenders>;
  /**
   * Acquires up to 100 mutexes together: either all of them or none. Other clients can request overlapping
   * sets in any order without a deadlock. If all are free, this takes one round trip.
   */
  lockAll(keys: readonly string[], options?: LockOptions): Promise<MultiLock>;
  /**
   * Requests that the holders of a lock, leadership or semaphore release it. They are notified through
   * `releaseRequested`, and are free to ignore the request. Resolves with whether there was a holder, not
   * counting a detached lock, which has no process. A holder that uses the etcd API is not notified.
   */
  requestRelease(key: string, options?: ReleaseRequestOptions): Promise<boolean>;
  /**
   * Returns write methods that attach the fencing token of a lock or leadership automatically. They throw
   * Fenced and change nothing once the key has another owner.
   */
  fenced(ownership: Ownership | JointOwnership): FencedWrites;
  /**
   * Waits for one of `permits` permits. It waits while that many are taken, whatever number their holders
   * gave. Rejects with InvalidArgument while the key is in use as another kind of lock.
   */
  semaphore(key: string, permits: number, options?: LockOptions): Promise<Permit>;
  /** Takes a permit if one is free after those that waiters need; otherwise resolves with undefined. */
  trySemaphore(key: string, permits: number, options?: LockOptions): Promise<Permit | undefined>;
  /**
   * Waits until `parties` callers (at most 100) have called this with the same key, and then releases them
   * together. Every caller must pass the same number. `timeoutMs` limits the wait; by default there is no
   * limit.
   */
  barrier(key: string, parties: number, options?: AcquireOptions): Promise<Barrier>;
  /**
   * Waits until a key satisfies `condition`, and resolves with its entry. `condition` is called with the
   * key's current entry, and then with each later one in order. It receives undefined while the key does not
   * exist. `timeoutMs` limits the wait; by default there is no limit.
   */
  until(path: string, condition: Condition, options?: AcquireOptions): Promise<Entry | undefined>;
  /**
   * Returns an allocator of numbers that are unique for this key across all clients. It reserves a block of
   * numbers with each request to the cluster, and keeps a record below the key. After a restore, it skips ahead.
   */
  ids(key: string, options?: IdOptions): IdAllocator;
  /** Waits to be elected leader under `name`. `timeoutMs` bounds the wait; by default it is unbounded. */
  campaign(key: string, name: string, options?: CampaignOptions): Promise<Leadership>;
  /**
   * Campaigns under `name` and runs `work` while this client is the leader. If leadership is lost, the client
   * aborts the signal of `work`, waits for `work` to return, campaigns again (on a new session if necessary)
   * and restarts `work` when it wins. Another client may become the leader soon after the signal is aborted.
   * The loop continues until `signal` or `close` stops it, or `work` returns while it is still the leader. If
   * an outage fails `work`, for example with NoQuorum or OutcomeUnknown, `onFailure` is called and `work`
   * restarts after a delay. Once the leadership is lost, any error ends only that run. Resolves with the
   * result of `work`, or with undefined if it was stopped first or the client was closed. Rejects with any
   * other error from `work`, including a timeout of its own `until` or `lock` and a stale fence of another
   * lock. Also rejects with HistoryChanged or, with `reopenSession: false`, SessionExpired.
   */
  runWhileLeading<Result>(
    key: string,
    name: string,
    work: OwnedWork<Leadership, Result>,
    options?: RunOptions,
  ): Promise<Result | undefined>;
  /**
   * Like `runWhileLeading`, but for a mutex. It runs `work` again after a loss, even if `work` has returned
   * by then. For work that must run at most once, use `withLock`.
   */
  runWhileLocked<Result>(
    key: string,
    work: OwnedWork<Lock, Result>,
    options?: RunLockedOptions,
  ): Promise<Result | undefined>;
  /**
   * Registers an instance of a service until it leaves or the application exits. `service` is a path;
   * `address` is "host:port" or any other string that the service's clients understand. Resolves once the
   * instance can be discovered; with `timeoutMs: Infinity` it waits through an outage. A client without a
   * session opens one for its registrations. In a new history, it rejects with HistoryChanged once another
   * call has failed with that error.
   */
  register(service: string, address: string, options?: RegisterOptions): Promise<Registration>;
  /**
   * Follows the instances of a service, so that you can choose among them. Resolves once all registered
   * instances are known, even if there are none.
   */
  discover(service: string, options?: DiscoverOptions): Promise<DiscoveredService>;
  /**
   * Joins a group of workers that share `partitions` partitions, and runs `work` for each partition while it
   * is assigned to this worker. When a partition moves, the signal of `work` is aborted, and the next worker
   * starts only after `work` has returned. All workers must pass the same number of partitions; during a
   * rollout that changes the number, the greater one applies. Resolves once this worker has joined. If
   * `work` throws, `onFailure` is called, and it runs again after a delay that grows to 5 s.
   */
  partitions(
    key: string,
    partitions: number,
    work: OwnedWork<Partition, unknown>,
    options?: PartitionsOptions,
  ): Promise<PartitionWorker>;
  /**
   * Runs `work` on a cron schedule. Of all processes that call this with the same key, at most one runs it
   * for each scheduled time; processes may join and leave. Resolves when the pattern has no more matching
   * times, or when `signal` or `close` has stopped it and the current run has finished; see `drainMs`. A
   * failure is recorded and passed to `onFailure`, and the schedule continues. Rejects with HistoryChanged or,
   * with `reopenSession: false`, SessionExpired.
   */
  everyCron(key: string, pattern: string, work: CronWork, options?: CronOptions): Promise<void>;
  /** Returns a queue of messages below a path. The cluster is not contacted until you use it. */
  queue(key: string, options?: QueueOptions): MessageQueue;
  /**
   * Returns the current leader by a linearizable read, or undefined if there is none. For a mutex it returns
   * the holder, whose name is the `value` passed to `lock`.
   */
  leader(key: string, options?: CallOptions): Promise<Leader | undefined>;
  /**
   * Iterates over leader changes, starting with the current leader. Yields undefined while there is no
   * leader.
   */
  observe(key: string, options?: ObserveOptions): AsyncGenerator<Leader | undefined, void, undefined>;
  /**
   * Closes the session, which deletes its keys and releases its locks, and closes all watches. Later calls and
   * loops over a watch throw Closed. Never rejects.
   *
   * It first stops the functions that run under `withLock` or the like, and waits for them. Those of consumers
   * and jobs get their `drainMs` to finish, and the signals of the others are aborted at once. All of them can
   * read and write until they end. If one has not ended after a further `sessionTtlMs`, the session is left to
   * expire. A function that calls `close` waits only for the others, and keeps its lock until it ends.
   */
  close(): Promise<void>;
}
