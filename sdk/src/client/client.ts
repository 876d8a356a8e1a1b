import type { AuthClient } from "../auth/auth-client.ts";
import type { ClusterClient } from "../cluster/cluster-client.ts";
import type { Member } from "../cluster/member.ts";
import type { NodeStatus } from "../cluster/node-status.ts";
import { attempt } from "../errors/attempt.ts";
import { inCall } from "../errors/in-call.ts";
import type { Entry } from "../kv/entry.ts";
import { readHistory, type Version } from "../kv/history.ts";
import type { MutationOptions } from "../kv/options.ts";
import type { DeleteOutcome, Listing, PutOutcome, TxnOutcome } from "../kv/outcome.ts";
import { guardPrevious, guardResults } from "../kv/partial-results.ts";
import { type Walk, walkSubtree } from "../kv/walk.ts";
import { wholeList } from "../kv/whole-list.ts";
import type { Lease } from "../lease/lease.ts";
import { grantLease, restoreLease, revokeLease } from "../lease/lease-calls.ts";
import { allLeases, leaseKeys, leaseStatus, saveLeases } from "../lease/lease-pages.ts";
import type { LeaseInfo, LeaseStatus, SavedLease } from "../lease/leases.ts";
import type { ConnectionState } from "../options/options.ts";
import { Handle } from "../process/handle.ts";
import type { ClusterFollower } from "../rebuilt-cluster/cluster-follower.ts";
import { Barrier } from "../recipes/barriers/barrier.ts";
import { untilHolds } from "../recipes/barriers/until.ts";
import { Cache } from "../recipes/cache/cache.ts";
import { Config } from "../recipes/config/config.ts";
import type { ConfigOptions } from "../recipes/config/config-options.ts";
import type { Schemas } from "../recipes/config/schemas.ts";
import { DiscoveredService } from "../recipes/discovery/discovered-service.ts";
import { Registration } from "../recipes/discovery/registration.ts";
import { Leadership } from "../recipes/election/leadership.ts";
import { type Leader, leaderOf, observeLeader } from "../recipes/election/observe.ts";
import { runWhileLeading } from "../recipes/election/run-while-leading.ts";
import { type DetachedLock, detachLock, releaseLock, renewLock } from "../recipes/locks/detached-lock.ts";
import { Lock } from "../recipes/locks/lock.ts";
import { MultiLock } from "../recipes/locks/multi-lock.ts";
import { requestRelease } from "../recipes/locks/request-release.ts";
import { runWhileLocked } from "../recipes/locks/run-while-locked.ts";
import { Permit } from "../recipes/locks/semaphore.ts";
import { hasOneKey, runOnce, type WithLockArguments, withWaitLimit } from "../recipes/locks/with-lock.ts";
import { FencedWrites } from "../recipes/ownership/fenced-writes.ts";
import { unlessTaken } from "../recipes/ownership/lock-queue.ts";
import type {
  DetachedLockOptions,
  RunLockedOptions,
  RunOptions,
  WithLockOptions,
} from "../recipes/ownership/options.ts";
import type { SessionClient } from "../recipes/ownership/recipe-client.ts";
import type { OwnedWork } from "../recipes/ownership/run-while-owned.ts";
import { type LockContenders, who } from "../recipes/ownership/who.ts";
import { PartitionWorker } from "../recipes/partitions/partition-worker.ts";
import { MessageQueue } from "../recipes/queues/message-queue.ts";
import { CronSchedule } from "../recipes/schedule/cron-schedule.ts";
import { everyCron } from "../recipes/schedule/every-cron.ts";
import { IdAllocator } from "../recipes/stm/id-allocator.ts";
import { type TransactionWork, transact } from "../recipes/stm/transact.ts";
import { LockManager } from "../recipes/web-locks/lock-manager.ts";
import { type MutationOutcome, outcomeOf } from "../session/mutation-outcome.ts";
import type { SubtreeStat } from "../space/space.ts";
import { listNames, type SpaceClient, subtreeStat } from "../space/space-client.ts";
import type {
  ProgressWatchOptions,
  Watch,
  WatchEvent,
  WatcherOptions,
  WatchOptions,
  WatchProgress,
} from "../watch/watch-event.ts";
import { checkWatchOptions } from "../watch/watch-options.ts";
import { clientCalls } from "./arguments.ts";
import type { CallRoutes } from "./call-routes.ts";
import type { ClientParts } from "./client-parts.ts";
import type { Quorate } from "./quorate.ts";

/**
 * Implements {@link Quorate}, which documents every call. Each method validates its arguments with
 * `clientCalls`, and delegates to a part of the client or to a recipe. All state is in `ClientParts`.
 *
 * A method that returns a promise reports invalid arguments by rejecting it: it is `async`, or uses
 * `attempt`, which also adds the application's call site to the error. Methods that return no promise throw.
 * A callback or a schema is taken from `args` after its validation, because `clientCalls` returns it with a
 * less exact type.
 */
export class QuorateClient extends Handle implements Quorate {
  /** @internal */
  static readonly tracedAs = "";
  readonly quota: SpaceClient;
  readonly auth: AuthClient;
  readonly #parts: ClientParts;
  /**
   * Sends a call on the current session, on the next one, or without a session. Its callbacks get the options
   * with the timeout that is `remaining` after any wait for a session. It also notes when a call finds the
   * cluster rebuilt.
   */
  readonly #routes: CallRoutes;
  /** Serves caches and registrations from this client's cluster, or from a rebuilt one in its place. */
  readonly #follower: ClusterFollower;
  /** Makes the calls of operators, which use no session. */
  readonly #cluster: ClusterClient;

  constructor(parts: ClientParts) {
    super();
    this.quota = parts.quota;
    this.auth = parts.auth;
    this.#parts = parts;
    this.#routes = parts.routes;
    this.#follower = parts.follower;
    this.#cluster = parts.cluster;
  }

  // The client's state. `routes.session` is undefined only if it connected with `session: false`.

  get sessionId(): number {
    return this.#routes.session?.sessionId ?? 0;
  }

  get historyId(): string | undefined {
    return this.#parts.historyId;
  }

  get state(): ConnectionState {
    const { session } = this.#routes;
    if (session !== undefined) return session.state;
    return this.#parts.closed.aborted ? "closed" : "connected";
  }

  get sessionSignal(): AbortSignal {
    return this.#routes.session?.lostSignal ?? this.#parts.closed;
  }

  get requestTimeoutMs(): number {
    return this.#routes.requestTimeoutMs;
  }

  toJSON(): Pick<Quorate, "state" | "sessionId" | "historyId"> {
    const { state, sessionId, historyId } = this;
    return { state, sessionId, historyId };
  }

  // Keys

  get(...args: Parameters<Quorate["get"]>): Promise<Entry | undefined> {
    return attempt(() => {
      const [key, options] = clientCalls.get(...args);
      return this.#routes.routeRead("get", options, (kv, remaining) => kv.get(key, remaining));
    });
  }

  list(...args: Parameters<Quorate["list"]>): Promise<Listing> {
    return attempt(() => {
      const [path, options] = clientCalls.list(...args);
      return options.limit ? this.#routes.list(path, options) : wholeList(this.#routes, path, options);
    });
  }

  put(...args: Parameters<Quorate["put"]>): Promise<PutOutcome> {
    return attempt(() => {
      const [key, value, options] = clientCalls.put(...args);
      return this.#routes.routeWrite("put", options, (kv, remaining) => kv.put(key, value, remaining));
    });
  }

  delete(...args: Parameters<Quorate["delete"]>): Promise<DeleteOutcome> {
    return attempt(() => {
      const [key, options] = clientCalls.delete(...args);
      const deleting = this.#routes.routeWrite("delete", options, (kv, remaining) =>
        kv.delete(key, remaining),
      );
      return options.returnPrevious ? deleting.then((outcome) => guardPrevious(key, outcome)) : deleting;
    });
  }

  txn(...args: Parameters<Quorate["txn"]>): Promise<TxnOutcome> {
    return attempt(() => {
      const [spec, options] = clientCalls.txn(...args);
      const running = this.#routes.routeWrite("txn", options, (kv, remaining) => kv.txn(spec, remaining));
      return running.then((outcome) => guardResults(spec, outcome));
    });
  }

  walk(...args: Parameters<Quorate["walk"]>): Walk {
    return walkSubtree(this, ...clientCalls.walk(...args));
  }

  history(...args: Parameters<Quorate["history"]>): AsyncGenerator<Version, void, undefined> {
    return readHistory(this.#routes.unary, ...clientCalls.history(...args));
  }

  listNames(...args: Parameters<Quorate["listNames"]>): ReturnType<Quorate["listNames"]> {
    return attempt(() => listNames(this.#routes.unary, ...clientCalls.listNames(...args)));
  }

  stat(...args: Parameters<Quorate["stat"]>): Promise<SubtreeStat> {
    return attempt(() => subtreeStat(this.#routes.unary, ...clientCalls.stat(...args)));
  }

  watch(path: string, options: ProgressWatchOptions): Watch<WatchEvent | WatchProgress>;
  watch(path: string, options?: WatchOptions): Watch;
  watch(...args: [path: string, options?: WatcherOptions]): Watch<WatchEvent | WatchProgress> {
    const [key, options] = clientCalls.watch(...args);
    checkWatchOptions(options);
    return this.#parts.watches.watch(key, options);
  }

  outcome(...args: Parameters<Quorate["outcome"]>): Promise<MutationOutcome> {
    return attempt(() => {
      const [mutation, options] = clientCalls.outcome(...args);
      // The mutation may be another client's, so its errors bypass the routes.
      return outcomeOf(mutation, this.#routes.session, this.#parts.unary, options);
    });
  }

  // Transactions and conditions

  transact<Result>(...args: [work: TransactionWork<Result>, options?: MutationOptions]): Promise<Result> {
    return attempt(() => {
      const [, options] = clientCalls.transact(...args);
      return transact(this.#routes, args[0], options);
    });
  }

  ids(...args: Parameters<Quorate["ids"]>): IdAllocator {
    return new IdAllocator(this.#routes, ...clientCalls.ids(...args));
  }

  until(...args: Parameters<Quorate["until"]>): Promise<Entry | undefined> {
    return attempt(() => {
      const [path, , options] = clientCalls.until(...args);
      return untilHolds(this.#routes.acrossSessions, path, args[1], options);
    });
  }

  // Leases

  lease(...args: Parameters<Quorate["lease"]>): Promise<Lease> {
    return attempt(() => this.#parts.leases.grant(...clientCalls.lease(...args)));
  }

  leases(...args: Parameters<Quorate["leases"]>): AsyncIterableIterator<LeaseInfo> {
    return allLeases(this.#routes.unary, ...clientCalls.leases(...args));
  }

  leaseStatus(...args: Parameters<Quorate["leaseStatus"]>): Promise<LeaseStatus | undefined> {
    return attempt(() => leaseStatus(this.#routes.runner, ...clientCalls.leaseStatus(...args)));
  }

  leaseKeys(...args: Parameters<Quorate["leaseKeys"]>): AsyncIterableIterator<string> {
    return leaseKeys(this.#routes.runner, ...clientCalls.leaseKeys(...args));
  }

  grantLease(
    ...args: Parameters<Quorate["grantLease"]>
  ): Promise<{ readonly id: number; readonly ttlMs: number }> {
    return attempt(() =>
      inCall("grantLease", grantLease(this.#routes.runner, ...clientCalls.grantLease(...args))),
    );
  }

  keepLeaseAlive(...args: Parameters<Quorate["keepLeaseAlive"]>): Promise<number> {
    return attempt(() => this.#parts.renewals.keepLeaseAlive(...clientCalls.keepLeaseAlive(...args)));
  }

  revokeLease(...args: Parameters<Quorate["revokeLease"]>): Promise<void> {
    return attempt(() =>
      inCall("revokeLease", revokeLease(this.#routes.runner, ...clientCalls.revokeLease(...args))),
    );
  }

  saveLeases(...args: Parameters<Quorate["saveLeases"]>): Promise<SavedLease[]> {
    // This is part of a backup, and bypasses the routes like the other calls of operators.
    return attempt(() => saveLeases(this.#parts.unary, ...clientCalls.saveLeases(...args)));
  }

  restoreLease(...args: Parameters<Quorate["restoreLease"]>): Promise<void> {
    return attempt(() =>
      inCall("restoreLease", restoreLease(this.#routes.runner, ...clientCalls.restoreLease(...args))),
    );
  }

  // Locks and semaphores

  async lock(...args: Parameters<Quorate["lock"]>): Promise<Lock> {
    const [key, options] = clientCalls.lock(...args);
    return this.#routes.routeAcquire("lock", options, (session, remaining) =>
      Lock.acquire(session, key, remaining),
    );
  }

  async tryLock(...args: Parameters<Quorate["tryLock"]>): Promise<Lock | undefined> {
    const [key, options] = clientCalls.tryLock(...args);
    return this.#routes.routeAcquire("tryLock", options, (session, remaining) =>
      Lock.tryAcquire(session, key, remaining),
    );
  }

  async withLock<Result>(...args: WithLockArguments<Result>): Promise<Result> {
    const [, , { holdMaxMs, ...options }] = clientCalls.withLock(...args);
    const run = async <Owned extends Lock | MultiLock>(
      acquire: (session: SessionClient, remaining: WithLockOptions) => Promise<Owned>,
      work: OwnedWork<Owned, Result>,
    ): Promise<Result> => {
      const lock = await this.#routes.routeAcquire("withLock", withWaitLimit(options), acquire);
      return runOnce(this.#routes.work, lock, work, { signal: options.signal, holdMaxMs });
    };
    if (hasOneKey(args))
      return run((session, remaining) => Lock.acquire(session, args[0], remaining), args[1]);
    // The caller may change its array while the call waits for a session.
    const keys = [...args[0]];
    return run((session, remaining) => MultiLock.acquire(session, keys, remaining), args[1]);
  }

  async runWhileLocked<Result>(
    ...args: [key: string, work: OwnedWork<Lock, Result>, options?: RunLockedOptions]
  ): Promise<Result | undefined> {
    const [key, , options] = clientCalls.runWhileLocked(...args);
    return runWhileLocked(this.#routes, key, args[1], options);
  }

  async readLock(...args: Parameters<Quorate["readLock"]>): Promise<Lock> {
    const [key, options] = clientCalls.readLock(...args);
    return this.#routes.routeAcquire("readLock", options, (session, remaining) =>
      Lock.acquire(session, key, remaining, { mode: { kind: "read" } }),
    );
  }

  async writeLock(...args: Parameters<Quorate["writeLock"]>): Promise<Lock> {
    const [key, options] = clientCalls.writeLock(...args);
    return this.#routes.routeAcquire("writeLock", options, (session, remaining) =>
      Lock.acquire(session, key, remaining, { mode: { kind: "write" } }),
    );
  }

  async lockAll(...args: Parameters<Quorate["lockAll"]>): Promise<MultiLock> {
    const [keys, options] = clientCalls.lockAll(...args);
    return this.#routes.routeAcquire("lockAll", options, (session, remaining) =>
      MultiLock.acquire(session, keys, remaining),
    );
  }

  async semaphore(...args: Parameters<Quorate["semaphore"]>): Promise<Permit> {
    const [key, permits, options] = clientCalls.semaphore(...args);
    return this.#routes.routeAcquire("semaphore", options, (session, remaining) =>
      Permit.acquire(session, key, permits, remaining),
    );
  }

  async trySemaphore(...args: Parameters<Quorate["trySemaphore"]>): Promise<Permit | undefined> {
    const [key, permits, options] = clientCalls.trySemaphore(...args);
    return this.#routes.routeAcquire("trySemaphore", options, (session, remaining) =>
      unlessTaken(Permit.acquire(session, key, permits, remaining, true)),
    );
  }

  lockManager(...args: Parameters<Quorate["lockManager"]>): LockManager {
    const [directory] = clientCalls.lockManager(...args);
    const routeAcquire = this.#routes.routeAcquire.bind(this.#routes);
    const walk = (path: string): Walk => walkSubtree(this, path, { keysOnly: true });
    const { requestTimeoutMs, work } = this.#routes;
    return new LockManager({ requestTimeoutMs, work, routeAcquire, walk }, directory);
  }

  who(...args: Parameters<Quorate["who"]>): Promise<LockContenders> {
    return attempt(() => inCall("who", who(this.#routes.contenderReader, ...clientCalls.who(...args))));
  }

  requestRelease(...args: Parameters<Quorate["requestRelease"]>): Promise<boolean> {
    return attempt(() =>
      inCall("requestRelease", requestRelease(this, ...clientCalls.requestRelease(...args))),
    );
  }

  fenced(...args: Parameters<Quorate["fenced"]>): FencedWrites {
    return new FencedWrites(this, ...clientCalls.fenced(...args));
  }

  // Detached locks, which a session acquires and then hands over to a lease

  async lockDetached(...args: Parameters<Quorate["lockDetached"]>): Promise<DetachedLock> {
    const [key, ttlMs, options] = clientCalls.lockDetached(...args);
    const lock = await this.#routes.routeAcquire(
      "lockDetached",
      withWaitLimit(options),
      (session, remaining) => Lock.acquire(session, key, remaining),
    );
    return inCall("lockDetached", this.#detach(lock, ttlMs, options));
  }

  async tryLockDetached(...args: Parameters<Quorate["tryLockDetached"]>): Promise<DetachedLock | undefined> {
    const [key, ttlMs, options] = clientCalls.tryLockDetached(...args);
    const lock = await this.#routes.routeAcquire(
      "tryLockDetached",
      withWaitLimit(options),
      (session, remaining) => Lock.tryAcquire(session, key, remaining),
    );
    return lock && inCall("tryLockDetached", this.#detach(lock, ttlMs, options));
  }

  #detach(lock: Lock, ttlMs: number, options: DetachedLockOptions): Promise<DetachedLock> {
    const { unary, closed } = this.#parts;
    return detachLock(this, lock, ttlMs, options, {
      grant: (lease, leaseTtlMs) =>
        grantLease(this.#routes.runner, leaseTtlMs, { signal: options.signal }, lease),
      revoke: (lease) => revokeLease(unary, lease, {}),
      closed,
    });
  }

  renewLock(...args: Parameters<Quorate["renewLock"]>): Promise<number> {
    return attempt(() => inCall("renewLock", renewLock(this, ...clientCalls.renewLock(...args))));
  }

  releaseLock(...args: Parameters<Quorate["releaseLock"]>): Promise<boolean> {
    return attempt(() => inCall("releaseLock", releaseLock(this, ...clientCalls.releaseLock(...args))));
  }

  // Elections

  async campaign(...args: Parameters<Quorate["campaign"]>): Promise<Leadership> {
    const [key, candidate, options] = clientCalls.campaign(...args);
    return this.#routes.routeAcquire("campaign", options, (session, remaining) =>
      Leadership.campaign(session, key, candidate, remaining),
    );
  }

  async runWhileLeading<Result>(
    ...args: [key: string, name: string, work: OwnedWork<Leadership, Result>, options?: RunOptions]
  ): Promise<Result | undefined> {
    const [key, name, , options] = clientCalls.runWhileLeading(...args);
    return runWhileLeading(this.#routes, key, name, args[2], options);
  }

  leader(...args: Parameters<Quorate["leader"]>): Promise<Leader | undefined> {
    return attempt(() => inCall("leader", leaderOf(this, ...clientCalls.leader(...args))));
  }

  observe(...args: Parameters<Quorate["observe"]>): AsyncGenerator<Leader | undefined, void, undefined> {
    return observeLeader(this.#routes.acrossSessions, ...clientCalls.observe(...args));
  }

  // Sharing work. These recipes stop if the cluster is rebuilt, although some have a cache from `#follower`.

  async barrier(...args: Parameters<Quorate["barrier"]>): Promise<Barrier> {
    const [key, parties, options] = clientCalls.barrier(...args);
    return this.#routes.routeAcquire("barrier", options, (session, remaining) =>
      Barrier.enter(session, this.#follower, key, parties, remaining),
    );
  }

  async partitions(...args: Parameters<Quorate["partitions"]>): Promise<PartitionWorker> {
    const [root, count, , options] = clientCalls.partitions(...args);
    return PartitionWorker.join(this.#follower, this.#routes, root, count, args[2], options);
  }

  queue(...args: Parameters<Quorate["queue"]>): MessageQueue {
    return new MessageQueue(this, this.#routes, this.#cluster.clock, ...clientCalls.queue(...args));
  }

  async everyCron(...args: Parameters<Quorate["everyCron"]>): Promise<void> {
    const [key, pattern, , { timezone = "UTC", ...options }] = clientCalls.everyCron(...args);
    const schedule = new CronSchedule(pattern, timezone);
    const sessions = this.#routes;
    const client = {
      sessions,
      store: this,
      conditions: sessions.acrossSessions,
      info: this.#parts.clientInfo,
    };
    return everyCron(client, { ...options, key, schedule, work: args[2] });
  }

  // Caches, configuration and discovery, which continue in a rebuilt cluster

  cache(...args: Parameters<Quorate["cache"]>): Promise<Cache> {
    return attempt(() => Cache.open(this.#follower, ...clientCalls.cache(...args)));
  }

  config<Of extends Schemas>(
    ...args: [path: string, schemas: Of, options?: ConfigOptions]
  ): Promise<Config<Of>> {
    return attempt(() => {
      const [path, , options] = clientCalls.config(...args);
      const client = { source: this.#follower, writer: this, boundary: this.#parts.boundary };
      return Config.open(client, path, { ...args[1] }, options);
    });
  }

  discover(...args: Parameters<Quorate["discover"]>): Promise<DiscoveredService> {
    return attempt(() => DiscoveredService.open(this.#follower, ...clientCalls.discover(...args)));
  }

  async register(...args: Parameters<Quorate["register"]>): Promise<Registration> {
    return Registration.register(this.#follower.registrations, ...clientCalls.register(...args));
  }

  // Operating the cluster

  status(...args: Parameters<Quorate["status"]>): Promise<NodeStatus> {
    return attempt(() => this.#cluster.status(...clientCalls.status(...args)));
  }

  report(...args: Parameters<Quorate["report"]>): ReturnType<Quorate["report"]> {
    return attempt(() => this.#cluster.report(...clientCalls.report(...args)));
  }

  audit(...args: Parameters<Quorate["audit"]>): ReturnType<Quorate["audit"]> {
    return attempt(() => this.#cluster.audit(...clientCalls.audit(...args)));
  }

  logLevel(...args: Parameters<Quorate["logLevel"]>): ReturnType<Quorate["logLevel"]> {
    return attempt(() => this.#cluster.logLevel(...clientCalls.logLevel(...args)));
  }

  survey(...args: Parameters<Quorate["survey"]>): ReturnType<Quorate["survey"]> {
    return attempt(() => this.#cluster.survey(...clientCalls.survey(...args)));
  }

  timeline(...args: Parameters<Quorate["timeline"]>): ReturnType<Quorate["timeline"]> {
    return attempt(() => this.#cluster.timeline(...clientCalls.timeline(...args)));
  }

  members(...args: Parameters<Quorate["members"]>): Promise<Member[]> {
    return attempt(() => this.#cluster.members(...clientCalls.members(...args)));
  }

  addMember(...args: Parameters<Quorate["addMember"]>): Promise<Member> {
    return attempt(() => this.#cluster.addMember(...clientCalls.addMember(...args)));
  }

  promoteMember(...args: Parameters<Quorate["promoteMember"]>): Promise<Member> {
    return attempt(() => this.#cluster.promoteMember(...clientCalls.promoteMember(...args)));
  }

  updateMember(...args: Parameters<Quorate["updateMember"]>): Promise<Member> {
    return attempt(() => this.#cluster.updateMember(...clientCalls.updateMember(...args)));
  }

  replaceMember(...args: Parameters<Quorate["replaceMember"]>): Promise<Member> {
    return attempt(() => this.#cluster.replaceMember(...clientCalls.replaceMember(...args)));
  }

  removeMember(...args: Parameters<Quorate["removeMember"]>): Promise<void> {
    return attempt(() => this.#cluster.removeMember(...clientCalls.removeMember(...args)));
  }

  transferLeadership(...args: Parameters<Quorate["transferLeadership"]>): Promise<Member> {
    return attempt(() => this.#cluster.transferLeadership(...clientCalls.transferLeadership(...args)));
  }

  importBatch(...args: Parameters<Quorate["importBatch"]>): Promise<number> {
    return attempt(() => this.#cluster.importBatch(...clientCalls.importBatch(...args)));
  }

  saveSnapshot(...args: Parameters<Quorate["saveSnapshot"]>): ReturnType<Quorate["saveSnapshot"]> {
    return this.#cluster.saveSnapshot(...clientCalls.saveSnapshot(...args));
  }

  raiseRevision(...args: Parameters<Quorate["raiseRevision"]>): Promise<number> {
    return attempt(() => this.#cluster.raiseRevision(...clientCalls.raiseRevision(...args)));
  }

  // Closing

  close(): Promise<void> {
    return this.#parts.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
