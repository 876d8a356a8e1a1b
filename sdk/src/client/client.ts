import { AuthClient } from "../auth/auth-client.js";
import { bounds } from "../bounds.js";
import { UnaryRunner } from "../calls/unary-runner.js";
import { ClusterClient } from "../cluster/cluster-client.js";
import type { Member } from "../cluster/member.js";
import type { NodeStatus } from "../cluster/node-status.js";
import type { Connections } from "../connection/connections.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { attempt } from "../errors/attempt.js";
import { Closed } from "../errors/quorate-error.js";
import type { Entry } from "../kv/entry.js";
import { readHistory, type Version } from "../kv/history.js";
import { KvClient } from "../kv/kv-client.js";
import type { MutationOptions } from "../kv/options.js";
import type { DeleteOutcome, Listing, PutOutcome, TxnOutcome } from "../kv/outcome.js";
import { type Walk, walkSubtree } from "../kv/walk.js";
import { KeepAlives } from "../lease/keep-alives.js";
import { Lease } from "../lease/lease.js";
import { grantLease, keepLeaseAlive, restoreLease, revokeLease } from "../lease/lease-calls.js";
import { allLeases, leaseKeys, leaseStatus, saveLeases } from "../lease/lease-pages.js";
import type { LeaseInfo, LeaseStatus, SavedLease } from "../lease/leases.js";
import type { ClientOptions, ConnectionState } from "../options/options.js";
import { untilHolds } from "../recipes/barriers/until.js";
import { Cache } from "../recipes/cache/cache.js";
import { Config, type ConfigClient } from "../recipes/config/config.js";
import type { ConfigOptions } from "../recipes/config/config-options.js";
import type { Schemas } from "../recipes/config/schemas.js";
import { DiscoveredService } from "../recipes/discovery/discovered-service.js";
import { Registration } from "../recipes/discovery/registration.js";
import { type Leader, leaderOf, observeLeader } from "../recipes/election/observe.js";
import { type DetachedLock, detachLock, releaseLock, renewLock } from "../recipes/locks/detached-lock.js";
import { Lock } from "../recipes/locks/lock.js";
import { LockManager } from "../recipes/locks/lock-manager.js";
import { requestRelease } from "../recipes/locks/request-release.js";
import { withWaitLimit } from "../recipes/locks/with-lock.js";
import { FencedWrites } from "../recipes/ownership/fenced-writes.js";
import type { DetachedLockOptions } from "../recipes/ownership/options.js";
import type { ContenderReader } from "../recipes/ownership/queue-client.js";
import { type LockContenders, who } from "../recipes/ownership/who.js";
import { MessageQueue } from "../recipes/queues/message-queue.js";
import { CronSchedule } from "../recipes/schedule/cron-schedule.js";
import { everyCron } from "../recipes/schedule/every-cron.js";
import { IdAllocator } from "../recipes/stm/id-allocator.js";
import { type TransactionWork, transact } from "../recipes/stm/transact.js";
import { type MutationOutcome, outcomeOf } from "../session/mutation-outcome.js";
import type { Session } from "../session/session.js";
import { SessionSuccession } from "../session/session-succession.js";
import type { SubtreeStat } from "../space/space.js";
import { SpaceClient, subtreeStat } from "../space/space-client.js";
import { type RelistedClient, RelistingWatch } from "../watch/relisting-watch.js";
import { WatchConnections } from "../watch/watch-connections.js";
import type {
  ProgressWatchOptions,
  Watch,
  WatchEvent,
  WatcherOptions,
  WatchOptions,
  WatchProgress,
} from "../watch/watch-event.js";
import { checkWatchOptions } from "../watch/watch-options.js";
import { clientCalls } from "./arguments.js";
import { CallRoutes } from "./call-routes.js";
import type { CredentialCheck } from "./credential-check.js";
import { HistorySuccession } from "./history-succession.js";
import type { Quorate } from "./quorate.js";
import { RegistrationSessions } from "./registration-sessions.js";
import { SessionRecipes } from "./session-recipes.js";

/** How long a probe for the client's own history waits: enough to get past an endpoint that hangs. */
const probe = { timeoutMs: 2_000 };

/** What a client is built from. */
export interface ClientSetup {
  readonly connections: Connections;
  readonly options: ClientOptions;
  /** Whether the application specified the history ID. */
  readonly isPinned: boolean;
  /** Undefined for a client without credentials. */
  readonly credentials: CredentialCheck | undefined;
  /** Creates a setup with the same endpoints and credentials, and no history ID. */
  readonly unbound: () => ClientSetup;
}

/**
 * Implements {@link Quorate}. Converts calls to operations, and runs them on the session or as unary calls.
 */
export class QuorateClient extends SessionRecipes implements Quorate, ConfigClient {
  readonly #sessions: SessionSuccession | undefined;
  readonly #pool: EndpointPool;
  readonly #unary: UnaryRunner;
  readonly #cluster: ClusterClient;
  readonly quota: SpaceClient;
  readonly auth: AuthClient;
  readonly #routes: CallRoutes;
  /** Sends keepalives for a client without a session. A session has its own sender. */
  readonly #keepAlives: KeepAlives;
  readonly #watches: WatchConnections;
  readonly #options: ClientOptions;
  readonly #leases = new Set<Lease>();
  /** Aborted when the client is closed. */
  readonly #ended = new AbortController();
  readonly #setup: ClientSetup;
  readonly histories: HistorySuccession<QuorateClient>;
  readonly #registrations: RegistrationSessions;
  /** Holds the session for the registrations of a client that has none of its own. */
  #registrar: Promise<QuorateClient> | undefined;
  #closed: Promise<void> | undefined;
  /** Throws the error of a call that cannot follow a new history, after the registrations have seen it. */
  readonly #fail = (error: unknown): never => {
    this.#registrations.callFailed(error);
    throw error;
  };
  readonly readers = { watch: this.#watch.bind(this), fail: this.#fail };
  readonly #reader: ContenderReader = {
    list: (path, options) => this.#routes.lasting.list(path, options),
    leaseStatus: (id, options = {}) => leaseStatus(this.#routes.runner, id, options),
    leases: (options = {}) => allLeases(this.#unary, options),
    timeline: (options) => this.#cluster.timeline(undefined, options),
  };

  constructor(setup: ClientSetup, sessions: SessionSuccession | undefined) {
    super();
    const { connections, options } = setup;
    const { pool } = connections;
    this.#setup = setup;
    this.#options = options;
    this.#pool = pool;
    this.#sessions = sessions;
    const served = (endpoint: string): void => {
      // A connected session's stream already reports every change of the members.
      if (sessions?.current.state !== "connected") this.#cluster.served(endpoint);
    };
    this.#unary = new UnaryRunner(connections, options, served);
    this.#cluster = new ClusterClient(this.#unary, pool);
    this.quota = new SpaceClient(this.#unary);
    this.auth = new AuthClient(this.#unary);
    this.#keepAlives = new KeepAlives(connections, options.backoff);
    // Without a session, an idle stream would keep a finished process alive.
    const idleMs = sessions === undefined ? 0 : bounds.idleWatchStreamMs;
    this.#watches = new WatchConnections({ connections, options, served, idleMs });
    this.#routes = new CallRoutes({
      pool,
      options,
      sessions,
      unary: this.#unary,
      keepAlives: this.#keepAlives,
      reader: this.#reader,
      // Recipes pass internal options that the public `watch` does not accept. Without `progress`, a watch
      // delivers only events.
      watch: (path, watched) =>
        (watched?.isOfLock ? this.#watches.watch(path, watched) : this.#watch(path, watched ?? {})) as Watch,
      fail: this.#fail,
      closed: this.#ended.signal,
    });
    this.histories = new HistorySuccession({
      history: pool.history,
      reachNode: () => new KvClient(this.#unary).get("/probe", { ...probe, consistency: "serializable" }),
      reachLeader: async () => {
        // The search for a new session already dials every endpoint.
        if (sessions !== undefined && options.reopenSession && pool.session === undefined)
          await pool.next("session");
        // Looking up a lease that does not exist needs no permission.
        return leaseStatus(this.#unary, Number.MAX_SAFE_INTEGER, probe);
      },
      create: () => new QuorateClient({ ...setup.unbound(), isPinned: setup.isPinned }, undefined),
      admits: async (candidate) => {
        const identity = await candidate.auth.whoAmI({ signal: this.#ended.signal });
        if (setup.isPinned) return candidate.historyId === this.historyId;
        return setup.credentials?.admits(identity) ?? true;
      },
      closed: this.#ended.signal,
    });
    this.#registrations = new RegistrationSessions(
      this,
      () => this.latest.#sessionRoutes(),
      this.#routes,
      options.reopenSession && !setup.isPinned,
    );
  }

  protected get routes(): CallRoutes {
    return this.#routes;
  }

  get #session(): Session | undefined {
    return this.#sessions?.current;
  }

  get sessionId(): number {
    return this.#session?.sessionId ?? 0;
  }

  get historyId(): string | undefined {
    const { id } = this.#pool.history;
    return id === "" ? undefined : id;
  }

  get state(): ConnectionState {
    if (this.#session !== undefined) return this.#session.state;
    return this.#ended.signal.aborted ? "closed" : "connected";
  }

  get sessionSignal(): AbortSignal {
    return this.#session?.lostSignal ?? this.#ended.signal;
  }

  /** The client's state, session and history. */
  toJSON(): Pick<Quorate, "state" | "sessionId" | "historyId"> {
    const { state, sessionId, historyId } = this;
    return { state, sessionId, historyId };
  }

  get requestTimeoutMs(): number {
    return this.#options.requestTimeoutMs;
  }

  // Not async, to avoid allocating a second promise on the hot path.
  get(...given: Parameters<Quorate["get"]>): Promise<Entry | undefined> {
    return attempt(() => {
      const [key, read] = clientCalls.get(...given);
      return this.#routes.toRead("get", read, (kv, left) => kv.get(key, left));
    });
  }

  list(...given: Parameters<Quorate["list"]>): Promise<Listing> {
    return attempt(() => {
      const [key, read] = clientCalls.list(...given);
      return this.#routes.toRead("list", read, (kv, left) => kv.list(key, left));
    });
  }

  put(...given: Parameters<Quorate["put"]>): Promise<PutOutcome> {
    return attempt(() => {
      const [key, content, taken] = clientCalls.put(...given);
      return this.#routes.onKeys("put", taken, (kv, left) => kv.put(key, content, left));
    });
  }

  delete(...given: Parameters<Quorate["delete"]>): Promise<DeleteOutcome> {
    return attempt(() => {
      const [key, taken] = clientCalls.delete(...given);
      return this.#routes.onKeys("delete", taken, (kv, left) => kv.delete(key, left));
    });
  }

  txn(...given: Parameters<Quorate["txn"]>): Promise<TxnOutcome> {
    return attempt(() => {
      const [spec, taken] = clientCalls.txn(...given);
      return this.#routes.onKeys("txn", taken, (kv, left) => kv.txn(spec, left));
    });
  }

  transact<Result>(...given: [work: TransactionWork<Result>, options?: MutationOptions]): Promise<Result> {
    return attempt(() => {
      const [, taken] = clientCalls.transact(...given);
      this.#routes.checkFence("transact", taken);
      return transact(this.#routes, given[0], taken);
    });
  }

  ids(...given: Parameters<Quorate["ids"]>): IdAllocator {
    const taken = clientCalls.ids(...given);
    return new IdAllocator(this.#routes, ...taken);
  }

  until(...given: Parameters<Quorate["until"]>): Promise<Entry | undefined> {
    return attempt(() => {
      const [path, , taken] = clientCalls.until(...given);
      return untilHolds(this.#routes.lasting, path, given[1], taken);
    });
  }

  watch(path: string, options: ProgressWatchOptions): Watch<WatchEvent | WatchProgress>;
  watch(path: string, options?: WatchOptions): Watch;
  watch(...given: [path: string, options?: WatcherOptions]): Watch<WatchEvent | WatchProgress> {
    const [key, watched] = clientCalls.watch(...given);
    checkWatchOptions(watched);
    return this.#watch(key, watched);
  }

  /** A watch that may move prepares that decision. Any other reports its failure to the registrations. */
  #watch(key: string, options: WatcherOptions): Watch<WatchEvent | WatchProgress> {
    const whoAmI = () => this.auth.whoAmI({ signal: this.#ended.signal });
    const watched: WatcherOptions = options.mayMove
      ? { ...options, onServed: (on) => void this.#setup.credentials?.learn(on, whoAmI) }
      : { ...options, onEnd: (error) => this.#registrations.callFailed(error) };
    if (watched.onCompacted !== "relist") return this.#watches.watch(key, watched);
    return new RelistingWatch(this.#relisted, key, watched);
  }

  cache(...given: Parameters<Quorate["cache"]>): Promise<Cache> {
    return attempt(() => Cache.open(this, ...clientCalls.cache(...given)));
  }

  config<Of extends Schemas>(
    ...given: [path: string, schemas: Of, options?: ConfigOptions]
  ): Promise<Config<Of>> {
    return attempt(() => {
      const [path, , taken] = clientCalls.config(...given);
      return Config.open(this, path, { ...given[1] }, taken);
    });
  }

  get latest(): QuorateClient {
    return this.histories.successor?.latest ?? this;
  }

  async #sessionRoutes(): Promise<CallRoutes> {
    if (this.#sessions !== undefined) return this.#routes;
    const quiet = { ...this.#options, onStateChange: () => undefined };
    this.#registrar ??= SessionSuccession.open(this.#setup.connections, quiet, this.#ended.signal).then(
      (sessions) => new QuorateClient(this.#setup, sessions),
      (error: unknown) => {
        this.#registrar = undefined;
        throw error;
      },
    );
    return (await this.#registrar).#routes;
  }

  /** The client for relisting. It reads without the session, because watches outlive sessions. */
  get #relisted(): RelistedClient {
    const kv = new KvClient(this.#unary);
    return {
      get: (path, options = {}) => kv.get(path, options),
      list: (path, options = {}) => kv.list(path, options),
      plainWatch: (path, options) => this.#watches.watch(path, options),
      requestTimeoutMs: this.requestTimeoutMs,
    };
  }

  history(...given: Parameters<Quorate["history"]>): AsyncGenerator<Version, void, undefined> {
    return this.#reporting(readHistory(this.#unary, ...clientCalls.history(...given)));
  }

  async *#reporting<Item>(items: AsyncIterable<Item>): AsyncGenerator<Item, void, undefined> {
    try {
      yield* items;
    } catch (error) {
      this.#fail(error);
    }
  }

  stat(...given: Parameters<Quorate["stat"]>): Promise<SubtreeStat> {
    return attempt(() => subtreeStat(this.#unary, ...clientCalls.stat(...given)).catch(this.#fail));
  }

  walk(...given: Parameters<Quorate["walk"]>): Walk {
    return walkSubtree(this, ...clientCalls.walk(...given));
  }

  outcome(...given: Parameters<Quorate["outcome"]>): Promise<MutationOutcome> {
    return attempt(() => {
      const [mutation, taken] = clientCalls.outcome(...given);
      return outcomeOf(mutation, this.#session, this.#unary, taken);
    });
  }

  async lease(...given: Parameters<Quorate["lease"]>): Promise<Lease> {
    const [ttl, taken] = clientCalls.lease(...given);
    this.#routes.checkFence("lease", taken);
    const lease = await Lease.grant(this.#routes.runner, this.#routes.renewer, ttl, taken, (ended) =>
      this.#leases.delete(ended),
    );
    if (this.#closed === undefined) this.#leases.add(lease);
    else lease.end(new Closed("the client is closed"));
    return lease;
  }

  leases(...given: Parameters<Quorate["leases"]>): AsyncIterableIterator<LeaseInfo> {
    return this.#reporting(allLeases(this.#unary, ...clientCalls.leases(...given)));
  }

  leaseStatus(...given: Parameters<Quorate["leaseStatus"]>): Promise<LeaseStatus | undefined> {
    return attempt(() => leaseStatus(this.#routes.runner, ...clientCalls.leaseStatus(...given)));
  }

  leaseKeys(...given: Parameters<Quorate["leaseKeys"]>): AsyncIterableIterator<string> {
    return leaseKeys(this.#routes.runner, ...clientCalls.leaseKeys(...given));
  }

  grantLease(
    ...given: Parameters<Quorate["grantLease"]>
  ): Promise<{ readonly id: number; readonly ttlMs: number }> {
    return attempt(() => grantLease(this.#routes.runner, ...clientCalls.grantLease(...given)));
  }

  saveLeases(...given: Parameters<Quorate["saveLeases"]>): Promise<SavedLease[]> {
    return attempt(() => saveLeases(this.#unary, ...clientCalls.saveLeases(...given)));
  }

  restoreLease(...given: Parameters<Quorate["restoreLease"]>): Promise<void> {
    return attempt(() => restoreLease(this.#routes.runner, ...clientCalls.restoreLease(...given)));
  }

  keepLeaseAlive(...given: Parameters<Quorate["keepLeaseAlive"]>): Promise<number> {
    return attempt(() => {
      const [lease, { timeoutMs = this.#options.requestTimeoutMs, signal }] = clientCalls.keepLeaseAlive(
        ...given,
      );
      return keepLeaseAlive(this.#routes.renewer, lease, {
        timeoutMs,
        signal,
        hedgeDelayMs: bounds.silenceTimeoutMs,
      }).catch(this.#fail);
    });
  }

  revokeLease(...given: Parameters<Quorate["revokeLease"]>): Promise<void> {
    return attempt(() => revokeLease(this.#routes.runner, ...clientCalls.revokeLease(...given)));
  }

  async everyCron(...given: Parameters<Quorate["everyCron"]>): Promise<void> {
    const [key, pattern, , { timezone = "UTC", ...taken }] = clientCalls.everyCron(...given);
    const schedule = new CronSchedule(pattern, timezone);
    return everyCron(this.#routes, this, key, schedule, given[2], taken);
  }

  queue(...given: Parameters<Quorate["queue"]>): MessageQueue {
    const taken = clientCalls.queue(...given);
    return new MessageQueue(this, this.#routes, this.#cluster.clock, ...taken);
  }

  async register(...given: Parameters<Quorate["register"]>): Promise<Registration> {
    return Registration.register(this.#registrations, ...clientCalls.register(...given));
  }

  discover(...given: Parameters<Quorate["discover"]>): Promise<DiscoveredService> {
    return attempt(() => DiscoveredService.open(this, ...clientCalls.discover(...given)));
  }

  async lockDetached(...given: Parameters<Quorate["lockDetached"]>): Promise<DetachedLock> {
    const [key, ttlMs, taken] = clientCalls.lockDetached(...given);
    const lock = await this.#routes.toOwn("lockDetached", withWaitLimit(taken), (client, left) =>
      Lock.acquire(client, key, left),
    );
    return this.#detach(lock, ttlMs, taken);
  }

  async tryLockDetached(...given: Parameters<Quorate["tryLockDetached"]>): Promise<DetachedLock | undefined> {
    const [key, ttlMs, taken] = clientCalls.tryLockDetached(...given);
    const lock = await this.#routes.toOwn("tryLockDetached", withWaitLimit(taken), (client, left) =>
      Lock.tryAcquire(client, key, left),
    );
    return lock && this.#detach(lock, ttlMs, taken);
  }

  #detach(lock: Lock, ttlMs: number, options: DetachedLockOptions): Promise<DetachedLock> {
    const revoke = (lease: number): Promise<void> => revokeLease(this.#unary, lease, {});
    return detachLock(this, lock, ttlMs, options, { revoke, closed: this.#ended.signal });
  }

  renewLock(...given: Parameters<Quorate["renewLock"]>): Promise<number> {
    return attempt(() => renewLock(this, ...clientCalls.renewLock(...given)));
  }

  releaseLock(...given: Parameters<Quorate["releaseLock"]>): Promise<boolean> {
    return attempt(() => releaseLock(this, ...clientCalls.releaseLock(...given)));
  }

  requestRelease(...given: Parameters<Quorate["requestRelease"]>): Promise<boolean> {
    return attempt(() => requestRelease(this, ...clientCalls.requestRelease(...given)));
  }

  who(...given: Parameters<Quorate["who"]>): Promise<LockContenders> {
    return attempt(() => who(this.#reader, ...clientCalls.who(...given)));
  }

  lockManager(...given: Parameters<Quorate["lockManager"]>): LockManager {
    const [directory] = clientCalls.lockManager(...given);
    const toOwn = this.#routes.toOwn.bind(this.#routes);
    const walk = (path: string): Walk => walkSubtree(this, path, { keysOnly: true });
    return new LockManager({ requestTimeoutMs: this.requestTimeoutMs, toOwn, walk }, directory);
  }

  fenced(...given: Parameters<Quorate["fenced"]>): FencedWrites {
    return new FencedWrites(this, ...clientCalls.fenced(...given));
  }

  leader(...given: Parameters<Quorate["leader"]>): Promise<Leader | undefined> {
    return attempt(() => leaderOf(this, ...clientCalls.leader(...given)));
  }

  observe(...given: Parameters<Quorate["observe"]>): AsyncGenerator<Leader | undefined, void, undefined> {
    return observeLeader(this.#routes.lasting, ...clientCalls.observe(...given));
  }

  status(...given: Parameters<Quorate["status"]>): Promise<NodeStatus> {
    return attempt(() => this.#cluster.status(...clientCalls.status(...given)));
  }

  report(...given: Parameters<Quorate["report"]>): ReturnType<Quorate["report"]> {
    return attempt(() => this.#cluster.report(...clientCalls.report(...given)));
  }

  logLevel(...given: Parameters<Quorate["logLevel"]>): ReturnType<Quorate["logLevel"]> {
    return attempt(() => this.#cluster.logLevel(...clientCalls.logLevel(...given)));
  }

  timeline(...given: Parameters<Quorate["timeline"]>): ReturnType<Quorate["timeline"]> {
    return attempt(() => this.#cluster.timeline(...clientCalls.timeline(...given)));
  }

  members(...given: Parameters<Quorate["members"]>): Promise<Member[]> {
    return attempt(() => this.#cluster.members(...clientCalls.members(...given)));
  }

  addMember(...given: Parameters<Quorate["addMember"]>): Promise<Member> {
    return attempt(() => this.#cluster.addMember(...clientCalls.addMember(...given)));
  }

  promoteMember(...given: Parameters<Quorate["promoteMember"]>): Promise<Member> {
    return attempt(() => this.#cluster.promoteMember(...clientCalls.promoteMember(...given)));
  }

  updateMember(...given: Parameters<Quorate["updateMember"]>): Promise<Member> {
    return attempt(() => this.#cluster.updateMember(...clientCalls.updateMember(...given)));
  }

  replaceMember(...given: Parameters<Quorate["replaceMember"]>): Promise<Member> {
    return attempt(() => this.#cluster.replaceMember(...clientCalls.replaceMember(...given)));
  }

  removeMember(...given: Parameters<Quorate["removeMember"]>): Promise<void> {
    return attempt(() => this.#cluster.removeMember(...clientCalls.removeMember(...given)));
  }

  transferLeadership(...given: Parameters<Quorate["transferLeadership"]>): Promise<Member> {
    return attempt(() => this.#cluster.transferLeadership(...clientCalls.transferLeadership(...given)));
  }

  importBatch(...given: Parameters<Quorate["importBatch"]>): Promise<number> {
    return attempt(() => this.#cluster.importBatch(...clientCalls.importBatch(...given)));
  }

  saveSnapshot(...given: Parameters<Quorate["saveSnapshot"]>): ReturnType<Quorate["saveSnapshot"]> {
    return this.#cluster.saveSnapshot(...clientCalls.saveSnapshot(...given));
  }

  raiseRevision(...given: Parameters<Quorate["raiseRevision"]>): Promise<number> {
    return attempt(() => this.#cluster.raiseRevision(...clientCalls.raiseRevision(...given)));
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    const reason = new Closed("the client was closed");
    this.#ended.abort(reason);
    this.#watches.close(reason);
    for (const lease of [...this.#leases]) lease.end(reason);
    if (this.#sessions !== undefined) await this.#sessions.close();
    this.#keepAlives.close();
    this.#unary.close();
    const historiesClosed = this.histories.close();
    // The registrar's session needs the connections to end.
    if (this.#registrar !== undefined) await (await this.#registrar.catch(() => undefined))?.close();
    this.#setup.connections.close();
    await historiesClosed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
