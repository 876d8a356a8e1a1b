import type { Auth } from "../auth/auth.js";
import type { Cluster } from "../cluster/cluster.js";
import type { MutationId } from "../errors/quorate-error.js";
import type { Entry } from "../kv/entry.js";
import type { HistoryOptions, Version } from "../kv/history.js";
import type {
  DeleteOptions,
  GetOptions,
  ListOptions,
  MutationOptions,
  Ownership,
  PutOptions,
} from "../kv/options.js";
import type { DeleteOutcome, Listing, PutOutcome, TxnOutcome } from "../kv/outcome.js";
import type { TxnSpec } from "../kv/txn.js";
import type { Walk, WalkOptions } from "../kv/walk.js";
import type { Lease } from "../lease/lease.js";
import type { Leases } from "../lease/leases.js";
import type { ConnectionState } from "../options/options.js";
import type { CallOptions } from "../process/call-options.js";
import type { Barrier } from "../recipes/barriers/barrier.js";
import type { Condition } from "../recipes/barriers/until.js";
import type { Cache } from "../recipes/cache/cache.js";
import type { CacheOptions } from "../recipes/cache/cache-options.js";
import type { Config } from "../recipes/config/config.js";
import type { ConfigOptions } from "../recipes/config/config-options.js";
import type { Schemas } from "../recipes/config/schemas.js";
import type { DiscoveredService, DiscoverOptions } from "../recipes/discovery/discovered-service.js";
import type { RegisterOptions } from "../recipes/discovery/options.js";
import type { Registration } from "../recipes/discovery/registration.js";
import type { CampaignOptions, Leadership } from "../recipes/election/leadership.js";
import type { Leader, ObserveOptions } from "../recipes/election/observe.js";
import type { Lock } from "../recipes/locks/lock.js";
import type { MultiLock } from "../recipes/locks/multi-lock.js";
import type { Permit } from "../recipes/locks/semaphore.js";
import type { FencedWrites } from "../recipes/ownership/fenced-writes.js";
import type {
  AcquireOptions,
  LockOptions,
  ReleaseRequestOptions,
  RunLockedOptions,
  RunOptions,
} from "../recipes/ownership/options.js";
import type { OwnedWork } from "../recipes/ownership/run-while-owned.js";
import type { PartitionsOptions } from "../recipes/partitions/options.js";
import type { Partition } from "../recipes/partitions/partition.js";
import type { PartitionWorker } from "../recipes/partitions/partition-worker.js";
import type { MessageQueue } from "../recipes/queues/message-queue.js";
import type { QueueOptions } from "../recipes/queues/options.js";
import type { CronWork } from "../recipes/schedule/every-cron.js";
import type { CronOptions } from "../recipes/schedule/options.js";
import type { IdAllocator } from "../recipes/stm/id-allocator.js";
import type { IdOptions } from "../recipes/stm/options.js";
import type { TransactionWork } from "../recipes/stm/transact.js";
import type { MutationOutcome } from "../session/mutation-outcome.js";
import type { Quotas, SubtreeStat } from "../space/space.js";
import type {
  ProgressWatchOptions,
  Watch,
  WatchEvent,
  WatchOptions,
  WatchProgress,
} from "../watch/watch-event.js";

/**
 * A client of a cluster. With a session (the default), every mutation is applied exactly once, however often
 * the network forces the client to send it again, and keys, locks and leaderships can live as long as the
 * session. Every call that fails rejects with a `QuorateError`; only `OutcomeUnknown` leaves open whether a
 * mutation was applied.
 */
export interface Quorate extends Cluster, Leases, AsyncDisposable {
  /** Id of the session, and of its lease; 0 without one. */
  readonly sessionId: number;
  /**
   * Id of the history that this client works in, 16 hexadecimal digits. Store it with every revision from
   * which you want to continue elsewhere. Undefined before the first answer, and while the cluster has no
   * history id: for a moment after it was formed, and as long as one of its members is too old to know about
   * histories.
   */
  readonly historyId: string | undefined;
  /**
   * `expired` is followed by `connected`, with a new session, unless `reopenSession` is false or the nodes
   * now have another history: then every call fails with SessionExpired or HistoryChanged, and you need a new
   * client.
   */
  readonly state: ConnectionState;
  /**
   * Aborted when the session has expired or was closed, or as soon as it may have expired by the client's own
   * conservative clock. In the latter case the client still tries to resume the session, and works on if that
   * succeeds, but this signal stays aborted. A new session has a new signal.
   */
  readonly sessionSignal: AbortSignal;
  /** Reads one key; undefined when it does not exist. */
  get(path: string, options?: GetOptions): Promise<Entry | undefined>;
  /** Reads a page of the direct children of a path or, with `recursive`, of every entry below it. */
  list(path: string, options?: ListOptions): Promise<Listing>;
  /**
   * Reads a key and everything below it, however much that is: in path order, all as of one revision,
   * fetching a page at a time as you iterate. Throws Compacted if that revision is compacted before the end
   * is reached.
   */
  walk(path: string, options?: WalkOptions): Walk;
  /**
   * Reads the versions of a key linearizably, oldest first, deletes included, fetching a page at a time as
   * you iterate. Throws Compacted when some versions from `fromRevision` on have been compacted.
   */
  history(path: string, options?: HistoryOptions): AsyncGenerator<Version, void, undefined>;
  /** Counts, linearizably, the keys and bytes of a subtree: a key and everything below it. */
  stat(path: string, options?: CallOptions): Promise<SubtreeStat>;
  /** How much subtrees may hold. */
  readonly quota: Quotas;
  /** Who may do what. */
  readonly auth: Auth;
  /**
   * Writes one key. Throws CompareFailed when `ifModRevision` does not hold, Fenced when `fence` does not.
   */
  put(path: string, value: string | Uint8Array, options?: PutOptions): Promise<PutOutcome>;
  /** Deletes one key or, with `recursive`, it and everything below it. A missing key is no error. */
  delete(path: string, options?: DeleteOptions): Promise<DeleteOutcome>;
  /**
   * Compares, then applies one of two lists of operations as one atomic change. Throws Fenced when `fence`
   * does not hold, whatever the comparisons say.
   */
  txn(spec: TxnSpec, options?: MutationOptions): Promise<TxnOutcome>;
  /**
   * Runs `work`, which reads and writes keys, and commits its writes if nothing that it read has changed in
   * the meantime; otherwise runs `work` again. Resolves with what `work` returned. Calls of one client that
   * want the same key take turns. `timeoutMs` bounds the whole call, repetitions included; by default, the
   * client's own counts only from the last answer on, so that many callers are slower and all succeed. When
   * `work` throws, nothing is written. Rejects with CompareFailed after losing to other writers 300 times,
   * and for every reason that `txn` does; after OutcomeUnknown it does not try again.
   */
  transact<Result>(work: TransactionWork<Result>, options?: MutationOptions): Promise<Result>;
  /**
   * Tells what became of the `mutation` of an OutcomeUnknown; any client can ask. The answer is final: a
   * mutation that has not been applied by the time you ask never will be. The servers keep the result until
   * somebody has asked for it, or until the client that sent the mutation has issued some 32,000 further
   * operations: ask before that.
   */
  outcome(mutation: MutationId, options?: CallOptions): Promise<MutationOutcome>;
  /**
   * Watches a key or subtree. Changes are delivered from the moment a server has set up the watch, shortly
   * after this call; with `fromRevision` the start is exact, and with `initial` nothing is missed. The watch
   * survives reconnects: it delivers each revision once, in order.
   */
  watch(path: string, options: ProgressWatchOptions): Watch<WatchEvent | WatchProgress>;
  /** The same without progress events. */
  watch(path: string, options?: WatchOptions): Watch;
  /**
   * Reads a key and everything below it and keeps that copy up to date, for data that a program reads again
   * and again. Resolves when the copy is complete. The copy is kept up to date across reconnects, compaction
   * and, once open, a change of history. Rejects with TooLarge when the subtree exceeds the limits in the
   * options.
   */
  cache(path: string, options?: CacheOptions): Promise<Cache>;
  /**
   * Reads the documents below a directory, one for each schema, and keeps them up to date. Resolves once
   * there is a valid state to show: the present one or, if that is invalid, the newest valid one among the
   * earlier states that are kept. Rejects with InvalidDocument when there is none.
   */
  config<Of extends Schemas>(path: string, schemas: Of, options?: ConfigOptions): Promise<Config<Of>>;
  /**
   * Grants a lease and keeps it alive. `ttlMs` is its time to live in milliseconds, at most 24 hours; less
   * than 1,000 is raised to 1,000.
   */
  lease(ttlMs: number, options?: MutationOptions): Promise<Lease>;
  /** Waits for a mutex. `timeoutMs` bounds the wait; by default it is unbounded. */
  lock(key: string, options?: LockOptions): Promise<Lock>;
  /** Takes a mutex if nobody has it or waits for it; otherwise resolves with undefined at once. */
  tryLock(key: string, options?: LockOptions): Promise<Lock | undefined>;
  /**
   * Waits for a read lock. Any number of readers can hold it together, but never while there is a writer. A
   * reader that arrives after a waiting writer waits for that writer.
   */
  readLock(key: string, options?: LockOptions): Promise<Lock>;
  /** Waits for the write lock of the same key, which excludes every reader and writer. */
  writeLock(key: string, options?: LockOptions): Promise<Lock>;
  /**
   * Waits for several mutexes, 100 at most, and holds them together: all of them or none. Other clients can
   * ask for some of the same mutexes in any order without a deadlock.
   */
  lockAll(keys: readonly string[], options?: LockOptions): Promise<MultiLock>;
  /**
   * Asks the owners of a lock, a leadership or permits of a semaphore to let go. They are told through
   * `releaseRequested`, and decide for themselves. Resolves with whether there was any owner. An owner that
   * uses etcd's API is not notified.
   */
  requestRelease(key: string, options?: ReleaseRequestOptions): Promise<boolean>;
  /**
   * This client's writes under an ownership (a lock or leadership): each one carries the fence automatically,
   * so that you cannot forget it. They throw Fenced, and change nothing, once the key has another owner.
   */
  fenced(ownership: Ownership): FencedWrites;
  /** Waits for one of `permits` permits. Every client must give the same number for a key. */
  semaphore(key: string, permits: number, options?: LockOptions): Promise<Permit>;
  /**
   * Waits until `parties` callers, 100 at most, have called this with the same key: then all go on together.
   * Every caller must give the same number. `timeoutMs` bounds the wait; by default it is unbounded.
   */
  barrier(key: string, parties: number, options?: AcquireOptions): Promise<Barrier>;
  /**
   * Waits until a key satisfies `condition`, and resolves with its entry. `condition` is called with the
   * key's present entry and then, in order, with each later one; with undefined while the key does not exist.
   * `timeoutMs` bounds the wait; by default it is unbounded.
   */
  until(path: string, condition: Condition, options?: AcquireOptions): Promise<Entry | undefined>;
  /**
   * Hands out unique numbers: nobody else gets the same number from this key. One call to the cluster
   * reserves many of them.
   */
  ids(key: string, options?: IdOptions): IdAllocator;
  /** Waits to be elected leader under `name`. `timeoutMs` bounds the wait; by default it is unbounded. */
  campaign(key: string, name: string, options?: CampaignOptions): Promise<Leadership>;
  /**
   * Runs `work` whenever this client leads under `name`. When the leadership is lost, the client stands for
   * election again, on a new session if need be, and runs `work` anew after winning. This goes on until
   * `signal` is aborted or `work` ends by itself. To stop `work`, the client aborts the signal it was given
   * and waits for it to end; somebody else may lead soon after that signal. If an outage fails `work`, with
   * NoQuorum or OutcomeUnknown for example, it runs again after a pause, and `onFailure` is called. Resolves
   * with what `work` returned, or undefined when it was stopped before. Rejects with any other error of
   * `work`, including its own `until` or `lock` timeout and another lock's stale fence, or with Closed,
   * HistoryChanged or, with `reopenSession: false`, SessionExpired.
   */
  runWhileLeading<Result>(
    key: string,
    name: string,
    work: OwnedWork<Leadership, Result>,
    options?: RunOptions,
  ): Promise<Result | undefined>;
  /** The same for a mutex. */
  runWhileLocked<Result>(
    key: string,
    work: OwnedWork<Lock, Result>,
    options?: RunLockedOptions,
  ): Promise<Result | undefined>;
  /**
   * Registers an instance of a service until it leaves or the program ends. `service` is a path; `address` is
   * "host:port", or whatever callers of the service understand. Resolves once callers can find the instance.
   */
  register(service: string, address: string, options?: RegisterOptions): Promise<Registration>;
  /**
   * Follows the instances of a service, so that you can choose among them. Resolves once all registered
   * instances are known, even if there are none.
   */
  discover(service: string, options?: DiscoverOptions): Promise<DiscoveredService>;
  /**
   * Joins a group of workers that share `partitions` partitions, and runs `work` for each partition assigned
   * to this worker, for as long as it is assigned. When a partition moves, the signal given to `work` is
   * aborted, and the next worker begins only after `work` has ended. All workers must give the same number of
   * partitions; while programs are being replaced by ones that give another number, the greater one applies.
   * Resolves once this worker has joined. If `work` throws an error that passes, it begins again, as with
   * `runWhileLeading`; any other ends the worker.
   */
  partitions(
    key: string,
    partitions: number,
    work: OwnedWork<Partition, unknown>,
    options?: PartitionsOptions,
  ): Promise<PartitionWorker>;
  /**
   * Runs `work` at every time that matches a cron pattern, at most once for each time, in only one of the
   * programs that call this with the same key; programs may come and go. Ends when `signal` is aborted, after
   * any run under way has ended, or when the pattern matches no further time. Rejects with what `work` threw,
   * or with Closed, HistoryChanged or, with `reopenSession: false`, SessionExpired.
   */
  everyCron(key: string, pattern: string, work: CronWork, options?: CronOptions): Promise<void>;
  /** Returns a queue of messages below a path. The cluster is not contacted until you use it. */
  queue(key: string, options?: QueueOptions): MessageQueue;
  /**
   * Who leads now, read linearizably; undefined when nobody does. For a mutex: who holds it, with the `value`
   * given to `lock` as the name.
   */
  leader(key: string, options?: CallOptions): Promise<Leader | undefined>;
  /** Follows who leads, from now on; undefined while nobody does. */
  observe(key: string, options?: ObserveOptions): AsyncGenerator<Leader | undefined, void, undefined>;
  /**
   * Ends the session, which frees its keys and locks at once, and ends every watch. A loop over a watch then
   * throws Closed, because it was cut short: call the watch's `return()` beforehand, or catch the error.
   * Never rejects.
   */
  close(): Promise<void>;
}
