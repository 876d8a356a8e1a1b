import type { OperationRunner } from "../calls/operation.ts";
import type { UnaryCalls, UnaryRunner } from "../calls/unary-runner.ts";
import type { ClusterClient } from "../cluster/cluster-client.ts";
import type { HistoryBinding } from "../endpoints/history-binding.ts";
import { callName } from "../errors/call-name.ts";
import { inCall } from "../errors/in-call.ts";
import { Closed, InvalidArgument, type QuorateError } from "../errors/quorate-error.ts";
import { readHistory } from "../kv/history.ts";
import { KvClient } from "../kv/kv-client.ts";
import type { ListOptions, MutationOptions, ReadOptions } from "../kv/options.ts";
import type { GetOutcome, Listing, TxnOutcome } from "../kv/outcome.ts";
import type { TxnSpec } from "../kv/txn.ts";
import { allLeases, leaseStatus } from "../lease/lease-pages.ts";
import type { CallOptions } from "../process/call-options.ts";
import { Deadline } from "../process/deadline.ts";
import { Departures } from "../process/departures.ts";
import type { CallBoundary } from "../rebuilt-cluster/call-boundary.ts";
import type { ClientSessions } from "../rebuilt-cluster/registration-sessions.ts";
import type { ContenderReader, SessionClient } from "../recipes/ownership/recipe-client.ts";
import { RunningWork } from "../recipes/ownership/running-work.ts";
import type { TransactionClient } from "../recipes/stm/transaction.ts";
import { TransactionQueues } from "../recipes/stm/transaction-queues.ts";
import type { Session } from "../session/session.ts";
import type { SessionSuccession } from "../session/session-succession.ts";
import { BoundClient } from "./bound-client.ts";
import type { ClientWatches } from "./client-watches.ts";
import { CrossSessionReads } from "./cross-session-reads.ts";
import { hedgedRead } from "./hedged-read.ts";

/** The dependencies of {@link CallRoutes}. */
interface RouteParts {
  /** The client's history ID, which identifies its cluster. It is "" until a node has responded. */
  readonly history: HistoryBinding;
  readonly requestTimeoutMs: number;
  /** Holds the current session, and replaces it if it expires. Undefined with `session: false`. */
  readonly sessions: SessionSuccession | undefined;
  /** Sends unary RPCs. Unlike `CallRoutes.unary`, it bypasses the boundary. */
  readonly unary: UnaryRunner;
  readonly cluster: ClusterClient;
  readonly watches: ClientWatches;
  readonly boundary: CallBoundary;
  /** Aborted once the client is closed. */
  readonly closed: AbortSignal;
}

/** Starts a call on `target`. The options are the caller's, less the time spent waiting for a session. */
type Start<Target, Options, Result> = (target: Target, remaining: Options) => Promise<Result>;

/**
 * Chooses one of three routes for each call:
 *
 * 1. The current session. This is the usual route, also while that session reconnects.
 * 2. The next session that works. Calls wait for it, in order, while `sessions.isUnsettled`: the current one
 *    has expired and is being replaced, or has gone unrenewed for so long that it may have expired.
 * 3. A unary RPC to any node, if the client has no session or a session's stream cannot carry the call in
 *    time.
 *
 * The error of a call on any route passes the `CallBoundary` unchanged. The boundary only notes a
 * HistoryChanged, which means that the cluster was rebuilt. Registrations (`register`) normally move to the
 * new cluster, but an application whose other calls fail there cannot work, and must not be registered as if
 * it did.
 *
 * `action` is the name of a call. It appears only in error messages.
 */
export class CallRoutes implements ClientSessions, TransactionClient {
  /** Runs this client's conflicting `transact` calls one after another. */
  readonly transactionQueues = new TransactionQueues();
  /**
   * Limits how long the release of a lock or a registration waits. It must know whether the session works.
   */
  readonly departures: Departures;
  /** Runs the functions of `withLock` and the like, and fences their writes. */
  readonly work: RunningWork;
  readonly acrossSessions: CrossSessionReads;
  readonly #parts: RouteParts;
  readonly #unaryKv: KvClient;
  /** The view of the session that was used last. All calls on one session share it. */
  #bound: BoundClient | undefined;

  constructor(parts: RouteParts) {
    this.#parts = parts;
    this.#unaryKv = new KvClient(parts.unary);
    this.departures = new Departures(this.requestTimeoutMs, () => this.lastError !== undefined);
    this.work = new RunningWork(() => this.session?.lapsed, parts.closed);
    this.acrossSessions = new CrossSessionReads(this, parts.sessions, parts.watches);
  }

  get historyId(): string | undefined {
    return this.#parts.history.id || undefined;
  }

  get requestTimeoutMs(): number {
    return this.#parts.requestTimeoutMs;
  }

  get closed(): AbortSignal {
    return this.#parts.closed;
  }

  get ended(): AbortSignal {
    return this.work.ended;
  }

  /** The most recent session, even if it has ended. Undefined only with `session: false`. */
  get session(): Session | undefined {
    return this.#parts.sessions?.current;
  }

  /** Why the session does not work, or the next one cannot be opened. */
  get lastError(): QuorateError | undefined {
    return this.#parts.sessions?.lastError;
  }

  // Keys

  /**
   * Routes every write of keys that the application asks for, and gives it the implicit fence. A recipe keeps
   * its own keys, such as a lock's entry, through a `SessionClient`.
   */
  routeWrite<Options extends MutationOptions, Result>(
    action: string,
    options: Options,
    start: Start<KvClient, Options, Result>,
  ): Promise<Result> {
    const { sessions, boundary } = this.#parts;
    if (sessions === undefined) return boundary.pass(start(this.#unaryKv, options));
    const fenced = this.work.withFence(action, options);
    return this.#runOnSession(sessions, action, fenced, ({ kv }, remaining) => start(kv, remaining));
  }

  /** Routes a get or a list. Any node can serve a serializable read, so that never waits for the session. */
  routeRead<Options extends ReadOptions, Result>(
    action: string,
    options: Options,
    start: Start<KvClient, Options, Result>,
  ): Promise<Result> {
    const { history, sessions, boundary } = this.#parts;
    const isSerializable = options.consistency === "serializable";
    // `named` throws HistoryChanged if the read expects another history ID than the client's. If the client
    // knows none, as in a cluster that has none yet, a node must check the read's. Only a unary call carries
    // it.
    const hasUncheckedHistory = history.named(options.history) !== history.id;
    if (sessions === undefined || hasUncheckedHistory || (isSerializable && isDisconnected(sessions))) {
      return boundary.pass(start(this.#unaryKv, options));
    }
    const read = this.#runOnSession(sessions, action, options, ({ kv }, remaining) => start(kv, remaining));
    if (!isSerializable) return read;
    // The session's node may have hung unnoticed. If the read is slow, it is also sent as a unary call.
    return hedgedRead(read, options.timeoutMs ?? this.requestTimeoutMs, (timeoutMs) =>
      start(this.#unaryKv, { ...options, timeoutMs }),
    );
  }

  /** Reads a key together with the store's revision. */
  read(path: string, options: ReadOptions): Promise<GetOutcome> {
    return this.routeRead("get", options, (kv, remaining) => kv.read(path, remaining));
  }

  list(path: string, options: ListOptions): Promise<Listing> {
    return this.routeRead("list", options, (kv, remaining) => kv.list(path, remaining));
  }

  /** Commits one attempt of `transact`. */
  txn(spec: TxnSpec, options: MutationOptions): Promise<TxnOutcome> {
    return this.routeWrite("transact", options, (kv, remaining) =>
      inCall("transact", kv.txn(spec, remaining)),
    );
  }

  // Locks, and whatever else a session owns

  /** Routes the acquisition of a lock, a permit or a leadership. Without a timeout, it waits indefinitely. */
  routeAcquire<Options extends CallOptions, Result>(
    action: string,
    options: Options,
    start: Start<SessionClient, Options, Result>,
  ): Promise<Result> {
    const sessions = this.#requireSessions(action);
    // The session may still serve the writes of running functions, but it has no watches.
    if (this.closed.aborted) return Promise.reject(new Closed("the client is closed"));
    // The wait for the next session would otherwise end after `requestTimeoutMs`.
    const waitsIndefinitely = sessions.isUnsettled && options.timeoutMs === undefined;
    const timed = waitsIndefinitely ? { ...options, timeoutMs: Number.POSITIVE_INFINITY } : options;
    return inCall(action, this.#runOnSession(sessions, action, timed, start));
  }

  /** Waits for a session that has not ended, for a recipe that then makes its own calls on it. */
  onSession(action: string, options: CallOptions): Promise<SessionClient> {
    return this.#parts.boundary.pass(this.onSessionUnobserved(action, options));
  }

  /** Like `onSession`, but bypasses the boundary: a registration's own error must not prevent its move. */
  async onSessionUnobserved(action: string, options: CallOptions): Promise<SessionClient> {
    const session = await this.#requireSessions(action).ready(action, options);
    if (session.endError !== undefined) throw session.endError;
    return this.#boundTo(session);
  }

  /** The reads with which `who` and the message of a timeout describe the contenders of a lock. */
  readonly contenderReader: ContenderReader = {
    list: (path, options) => this.acrossSessions.list(path, options),
    leaseStatus: (id, options = {}) => leaseStatus(this.runner, id, options),
    leases: (options = {}) => allLeases(this.#parts.unary, options),
    history: (path, options) => readHistory(this.#parts.unary, path, options),
  };

  // Leases and other calls

  /** Routes the operations on leases like writes. They attach nothing to a session. */
  readonly runner: OperationRunner = {
    sessionId: 0,
    run: (request, convert, options) => {
      const { sessions, unary, boundary } = this.#parts;
      if (sessions === undefined) return boundary.pass(unary.run(request, convert, options));
      return this.#runOnSession(sessions, callName(request.case), options, ({ session }, remaining) =>
        session.run(request, convert, remaining),
      );
    },
  };

  /** Routes the calls that exist only as unary RPCs, such as `stat`. */
  readonly unary: UnaryCalls = {
    call: (call, options) => this.#parts.boundary.pass(this.#parts.unary.call(call, options)),
  };

  #runOnSession<Options extends CallOptions, Result>(
    sessions: SessionSuccession,
    action: string,
    options: Options,
    start: Start<BoundClient, Options, Result>,
  ): Promise<Result> {
    const call = sessions.isUnsettled
      ? this.#runOnNextSession(sessions, action, options, start)
      : start(this.#boundTo(sessions.current), options);
    return this.#parts.boundary.pass(call);
  }

  async #runOnNextSession<Options extends CallOptions, Result>(
    sessions: SessionSuccession,
    action: string,
    options: Options,
    start: Start<BoundClient, Options, Result>,
  ): Promise<Result> {
    const deadline = new Deadline(options.timeoutMs ?? this.requestTimeoutMs);
    try {
      return await sessions.whenReady(action, options, (session) =>
        start(this.#boundTo(session), { ...options, timeoutMs: deadline.leftMs }),
      );
    } finally {
      deadline.cancel();
    }
  }

  #boundTo(session: Session): BoundClient {
    if (this.#bound?.session !== session) {
      this.#bound = new BoundClient(session, {
        requestTimeoutMs: this.requestTimeoutMs,
        departures: this.departures,
        work: this.work,
        reader: this.contenderReader,
        boundary: this.#parts.boundary,
        watches: this.#parts.watches,
      });
    }
    return this.#bound;
  }

  #requireSessions(action: string): SessionSuccession {
    const { sessions } = this.#parts;
    if (sessions === undefined) {
      throw new InvalidArgument(`${action}: needs a session; connect without { session: false }`);
    }
    return sessions;
  }
}

/** Whether a call on the session would have to wait: for the next session, or until this one reconnects. */
function isDisconnected(sessions: SessionSuccession): boolean {
  return sessions.isUnsettled || sessions.current.state === "suspended";
}
