import { bounds } from "../bounds.ts";
import type { Renewed } from "../node/leases/forwarded-keep-alives.ts";
import type { Node } from "../node/node.ts";
import { weight } from "../node/requests/command-weight.ts";
import { type Done as Submitted, sessionless } from "../node/requests/proposals.ts";
import type { Tracer } from "../node/traces/tracer.ts";
import type { WatchSpec } from "../node/watches/watch.ts";
import type {
  Change,
  Entry,
  Fence,
  HistoryRange,
  Key,
  LeaseId,
  QuotaUsage,
  Range,
  RangeResult,
  Result,
} from "../state-machine/index.ts";
import { isRootHidden } from "./auth/hidden-roots.ts";
import { type OperationCall, type OperationName, operationCalls } from "./calls.ts";
import { type ClusterNode, ClusterOperations } from "./cluster-operations.ts";
import { isProblem, type Problem } from "./errors.ts";
import { type Done, InFlightOperation, type Observers } from "./in-flight-operation.ts";
import { type KeptAlive, keepAlive } from "./leases/keep-alive.ts";
import { type LeaseState, leaseState } from "./leases/lease-state.ts";
import { findLeases, type LeasesPage } from "./leases/leases-page.ts";
import { remainingTimes } from "./leases/remaining-times.ts";
import { type RequestKind, RequestScheduler } from "./limits/request-scheduler.ts";
import { Mutations } from "./mutations.ts";
import type { Audit } from "./observers/audit.ts";
import { SMALL_MESSAGE_BYTES } from "./observers/load-bytes.ts";
import { LoadMeter } from "./observers/load-meter.ts";
import { OperationMeter } from "./observers/operation-meter.ts";
import type { RequestLog } from "./observers/request-log.ts";
import {
  isWrite,
  type LeaseRequest,
  type Mutation,
  type MutationResults,
  type OperationRequest,
  type OpResult,
} from "./operation-request.ts";
import type { Client, Origin } from "./origin.ts";
import { QuorumCheck } from "./quorum-check.ts";
import { type HistoryPage, historyBytes, historyPage } from "./reads/history-page.ts";
import type { UnpagedList } from "./reads/key-reads.ts";
import { type Freshness, KeyReads } from "./reads/key-reads.ts";
import { ReadPace } from "./reads/read-pace.ts";
import { type SubtreeStat, statSubtree } from "./reads/subtree-walk.ts";
import { endWithinMemory } from "./reads/within-memory.ts";
import type { ReceivedResults } from "./sessions/acknowledgements.ts";
import { type OutcomeQuery, queryOutcome } from "./sessions/outcome-query.ts";
import { SessionOpening, type SessionOpeningParts } from "./sessions/session-opening.ts";
import { StateReader } from "./state-reader.ts";
import { ClientWatches, type WatchNode, type WatchStream } from "./watches/client-watches.ts";
import { LockWaiters } from "./watches/lock-waiters.ts";
import { nextChange } from "./watches/next-change.ts";
import { replay } from "./watches/replay.ts";
import type { WatchAccess } from "./watches/watch-access.ts";

/** The parts of a node that operations need. */
export type OperatedNode = ClusterNode &
  WatchNode &
  Pick<
    Node,
    | "readAt"
    | "afterApply"
    | "renewLeases"
    | "remainingMs"
    | "heldHistory"
    | "memory"
    | "freshness"
    | "onLeadershipChange"
    | "onStop"
    | "status"
  >;

/** A subtree's usage and limits. */
export interface SubtreeSpace extends SubtreeStat {
  readonly quota: QuotaUsage | undefined;
  /** The size of the store and its size limit (0 for none), in bytes. */
  readonly spaceBytes: number;
  readonly spaceBytesMax: number;
}

/** Optional observers of operations. */
export interface OperationExtras {
  /** The audit log. */
  readonly audit?: Audit | undefined;
  readonly tracer?: Tracer | undefined;
  readonly requestLog?: RequestLog | undefined;
}

/**
 * The client operations on keys and leases, for every protocol. It checks permissions and limits, and counts,
 * logs, audits and traces each operation. No method throws: errors are passed to the callback.
 */
export class Operations {
  readonly observers: Observers;
  /** Schedules the potentially slow reads of all calls. */
  readonly pace: ReadPace;
  readonly state: StateReader;
  readonly cluster: ClusterOperations;
  readonly quorum: QuorumCheck;
  readonly load = new LoadMeter();
  readonly scheduler = new RequestScheduler();
  readonly #node: OperatedNode;
  readonly #lockWaiters: LockWaiters;
  readonly #mutations: Mutations;
  readonly #reads: KeyReads;

  constructor(
    node: OperatedNode,
    minRevisionWaitMs: number = bounds.minRevisionWaitMs,
    { audit, tracer, requestLog }: OperationExtras = {},
  ) {
    this.observers = { meter: new OperationMeter(), load: this.load, audit, tracer, requestLog };
    this.pace = new ReadPace((read) => node.afterApply(read));
    this.state = new StateReader(node);
    this.cluster = new ClusterOperations(node);
    this.#node = node;
    this.quorum = new QuorumCheck(node);
    this.#mutations = new Mutations(node, this.pace, this.scheduler);
    this.#lockWaiters = new LockWaiters(node);
    this.#reads = new KeyReads({ node, pace: this.pace, requestLog, minRevisionWaitMs });
    node.onStop(() => {
      this.scheduler.stop();
      this.pace.stop();
    });
  }

  /** Applies a mutation. If `fence` is given, its lock or election must still be held. */
  change<Kind extends Mutation["kind"]>(
    origin: Origin,
    mutation: Extract<Mutation, { readonly kind: Kind }>,
    done: Done<MutationResults[Kind]>,
    fence?: Fence,
  ): void;
  change(origin: Origin, mutation: Mutation, done: Done<Result>, fence?: Fence): void {
    const call = operationCalls[mutation.kind];
    const bytes = weight(mutation) + (fence?.others?.reduce((sum, { key }) => sum + key.length + 16, 0) ?? 0);
    const operation = this.#begin(call, mutation, origin, done, bytes);
    operation?.run(() => {
      const checked = { body: this.#mutations.check(origin, mutation), fence, bytes };
      // In a session, a read-only transaction must see the writes that are queued ahead of it.
      const kind = origin.sessionId || isWrite(call, mutation) ? "write" : "read";
      this.#schedule(kind, operation, () => this.#mutations.execute(operation, checked), bytes);
    });
  }

  /**
   * Reads one key if `range` has no end. Otherwise reads a list of at most `range.limit` entries, truncated
   * to fit one response. The limit must be at least 1.
   */
  read(origin: Origin, range: Range, done: Done<RangeResult>, freshness: Freshness = "linearizable"): void {
    const isList = range.end !== undefined;
    const call = isList ? operationCalls.list : operationCalls.get;
    const bytes = weight(range);
    const operation = this.#begin(call, range, origin, done, bytes);
    if (operation === undefined) return;
    const read = (): void =>
      isList ? this.#reads.list(operation, range, freshness) : this.#reads.get(operation, range, freshness);
    this.#schedule("read", operation, read, bytes);
  }

  /** Reads a whole range up to its limit (0 for none), without the native API's response size limit. */
  readUnpaged(
    origin: Origin,
    range: Range,
    done: Done<RangeResult>,
    freshness: Freshness = "linearizable",
    options: UnpagedList = {},
  ): void {
    const bytes = weight(range);
    const operation = this.#begin(operationCalls.list, range, origin, done, bytes);
    if (operation === undefined) return;
    this.#schedule("read", operation, () => this.#reads.list(operation, range, freshness, options), bytes);
  }

  /** The changes of one key that are still known: at most `limit`, 0 for as many as fit in one response. */
  history(origin: Origin, range: HistoryRange, limit: number, done: Done<HistoryPage>): void {
    const { client } = origin;
    this.#afterReadIndex(
      operationCalls.history,
      { kind: "history", key: range.key },
      origin,
      done,
      (operation) => {
        const serve = (): void => {
          const { machine } = this.#node;
          const scope = { key: range.key, recursive: false };
          end(machine.auth.checkScope(client.user, "read", scope) ?? historyPage(machine, range, limit));
        };
        const end = endWithinMemory(this.pace, client, historyBytes, serve, (page) => operation.end(page));
        this.pace.run(serve, end, client);
      },
    );
  }

  /** Counts the keys and bytes of a subtree. The key "" selects the whole tree. */
  stat(origin: Origin, key: Key, done: Done<SubtreeSpace>): void {
    const { client } = origin;
    this.#afterReadIndex(operationCalls.stat, { kind: "stat", key }, origin, done, (operation) => {
      const { auth } = this.#node.machine;
      const omitsRoot = isRootHidden(auth, client.user, "list", key);
      const rejection = omitsRoot
        ? undefined
        : auth.checkScope(client.user, "list", { key, recursive: true });
      if (rejection !== undefined) {
        operation.end(rejection);
        return;
      }
      const counted = (outcome: SubtreeStat | Problem): void => {
        const { machine } = this.#node;
        const { spaceBytes, limits } = machine;
        operation.end(
          isProblem(outcome)
            ? outcome
            : {
                ...outcome,
                quota: omitsRoot ? undefined : machine.quota(key),
                spaceBytes,
                spaceBytesMax: limits.spaceBytesMax,
              },
        );
      };
      statSubtree(() => this.#node.machine, key, counted, this.pace, client, omitsRoot);
    });
  }

  /** Lists up to `limit` leases that the client may use, starting after the ID `after`. */
  leases(origin: Origin, after: LeaseId, limit: number, done: Done<LeasesPage>): void {
    this.#afterReadIndex(operationCalls.leases, { kind: "leases" }, origin, done, (operation) =>
      findLeases(this.#node, this.pace, origin.client, after, limit, (outcome) => operation.end(outcome)),
    );
  }

  /**
   * Renews leases to their full TTL. A TTL of 0 is reported for leases that do not exist or belong to someone
   * else.
   */
  keepAlive(origin: Origin, leases: readonly LeaseId[], done: Done<KeptAlive>): void {
    const request = { kind: "keepAlive", leases } as const;
    const operation = this.#begin(operationCalls.keepAlive, request, origin, done);
    operation?.run(() => keepAlive(this.#node, leases, origin, (outcome) => operation.end(outcome)));
  }

  /** Returns a lease's remaining time and its keys. */
  timeToLive(origin: Origin, request: LeaseRequest, done: Done<LeaseState>): void {
    const { client } = origin;
    this.#afterReadIndex(operationCalls.timeToLive, request, origin, done, (operation) => {
      const lease = this.#node.machine.leaseAliases.resolve(request.lease);
      // Check existence first, so that a lease granted during the leader query is not reported with the
      // query's outdated result.
      if (this.#node.machine.leaseWithoutKeys(lease) === undefined) {
        operation.end({ kind: "lease", remainingMs: 0, lease: undefined, keys: [], more: false });
        return;
      }
      const found: Renewed = (outcome) => {
        if ("kind" in outcome) {
          operation.end(outcome);
          return;
        }
        const serve = (): void =>
          end(leaseState(this.#node.machine, client.user, { ...request, lease }, outcome[0] ?? 0));
        const bytesOf = ({ keys }: LeaseState): number => keys.reduce((sum, key) => sum + key.length, 0);
        const end = endWithinMemory(this.pace, client, bytesOf, serve, (state) => operation.end(state));
        this.pace.run(serve, end, client);
      };
      this.#node.renewLeases([lease], true, found);
    });
  }

  /** See {@link remainingTimes}. */
  remainingTimes({ leases }: LeasesPage): Promise<number[]> {
    return remainingTimes(this.#node, leases);
  }

  /** See `Node.remainingMs`. */
  remainingMs(entry: Entry): number | undefined {
    return this.#node.remainingMs(entry);
  }

  /** Prepares to open or resume the session of a stream. */
  sessionOpening(parts: SessionOpeningParts): SessionOpening {
    return new SessionOpening(this.#node, this.observers.audit, parts);
  }

  /** Ends a session, on behalf of the stream that opened or resumed it, after that stream's writes. */
  closeSession(client: Client, id: number, done: Submitted): void {
    // Submit the close even after the queue timeout, because ending a session releases locks.
    const close = (): void => this.#node.submit(sessionless({ kind: "revoke", lease: id }), done);
    if (this.scheduler.admits("write")) close();
    else this.scheduler.append("write", client, 0, close);
  }

  /** Releases the results that a session's client has received, unless one of its writes will. */
  acknowledge(received: ReceivedResults): void {
    this.#mutations.acknowledge(received);
  }

  /** See {@link queryOutcome}. */
  queryOutcome(query: OutcomeQuery, done: Submitted, rejected: (problem: Problem) => void): void {
    queryOutcome(this.#node, query, done, rejected);
  }

  /** See {@link replay}. */
  replay(
    spec: WatchSpec,
    from: number,
    each: (changes: readonly Change[]) => void,
    to?: number,
  ): Promise<void> {
    return replay(this.#node, spec, from, each, to);
  }

  /** Opens the watches of a stream. */
  watches(access: WatchAccess, stream: WatchStream): ClientWatches {
    return new ClientWatches({
      node: this.#node,
      access,
      pace: this.pace,
      load: this.load,
      lockWaiters: this.#lockWaiters,
      stream,
    });
  }

  /** See {@link nextChange}. */
  nextChange(spec: WatchSpec, from: number, client: Client): Promise<void> {
    return nextChange(this.#node, spec, from, client);
  }

  /**
   * Fails a request that could not be translated. `thrown` is the translation error, and `paths` are the
   * request's paths. It is counted and audited like any other operation.
   */
  reject(
    origin: Origin,
    name: OperationName,
    paths: readonly string[],
    thrown: unknown,
    done: Done<never>,
  ): void {
    this.#begin(operationCalls[name], { kind: "untranslated", paths }, origin, done)?.fail(thrown);
  }

  /**
   * Starts an operation, and calls `serve` once this node has applied every previously acknowledged write.
   */
  #afterReadIndex<Response extends OpResult>(
    call: OperationCall,
    request: OperationRequest,
    origin: Origin,
    done: Done<Response>,
    serve: (operation: InFlightOperation<Response>) => void,
  ): void {
    const operation = this.#begin(call, request, origin, done);
    if (operation === undefined) return;
    this.#schedule("read", operation, () =>
      this.#node.read((failure) => {
        if (failure === undefined) serve(operation);
        else operation.end(failure);
      }),
    );
  }

  /** Calls `start` as soon as the node's load allows, or ends the operation with OVERLOADED. */
  #schedule<Response extends OpResult>(
    kind: RequestKind,
    operation: InFlightOperation<Response>,
    start: () => void,
    bytes = 0,
  ): void {
    if (this.scheduler.admits(kind)) operation.run(start);
    else {
      this.scheduler.queue(kind, operation.origin.client, bytes, (failure) =>
        failure === undefined ? operation.run(start) : operation.end(failure),
      );
    }
  }

  /**
   * Begins an operation. If the client's limits reject it, responds with the error and returns undefined.
   * `bytes` is the approximate size of a request that has keys or values.
   */
  #begin<Response extends OpResult>(
    call: OperationCall,
    request: OperationRequest,
    origin: Origin,
    done: Done<Response>,
    bytes = SMALL_MESSAGE_BYTES,
  ): InFlightOperation<Response> | undefined {
    this.load.called(origin.client.source, isWrite(call, request), bytes);
    const rejection = call.isLimited ? origin.client.limiter.begin() : undefined;
    if (rejection === undefined) return new InFlightOperation(this.observers, call, request, origin, done);
    done(rejection);
    return undefined;
  }
}
