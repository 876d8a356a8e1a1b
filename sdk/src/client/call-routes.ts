import { bounds } from "../bounds.js";
import type { OperationRunner } from "../calls/operation.js";
import type { UnaryRunner } from "../calls/unary-runner.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { callName } from "../errors/call-name.js";
import { InvalidArgument, type QuorateError, SessionExpired } from "../errors/quorate-error.js";
import { KvClient } from "../kv/kv-client.js";
import type { MutationOptions, ReadOptions } from "../kv/options.js";
import type { GetOutcome, TxnOutcome } from "../kv/outcome.js";
import type { TxnSpec } from "../kv/txn.js";
import type { KeepAlives } from "../lease/keep-alives.js";
import type { Renewer } from "../lease/renewer.js";
import type { ClientOptions } from "../options/options.js";
import type { CallOptions } from "../process/call-options.js";
import { Deadline } from "../process/deadline.js";
import { Departures } from "../process/departures.js";
import type { ConditionClient } from "../recipes/barriers/until.js";
import type { QueueClient, SessionClient, SessionSource } from "../recipes/ownership/queue-client.js";
import type { TransactionClient } from "../recipes/stm/transaction.js";
import { Turns } from "../recipes/stm/turns.js";
import type { Session } from "../session/session.js";
import type { SessionSuccession } from "../session/session-succession.js";
import { BoundClient } from "./bound-client.js";

/** The dependencies of {@link CallRoutes}. */
interface RouteParts {
  readonly pool: EndpointPool;
  readonly options: ClientOptions;
  /** Undefined for a client without a session. */
  readonly sessions: SessionSuccession | undefined;
  readonly unary: UnaryRunner;
  /** Renews the leases of a client that has no session. */
  readonly keepAlives: KeepAlives;
  readonly watch: SessionClient["watch"];
  readonly fail: SessionClient["fail"];
  readonly reader: SessionClient["reader"];
  /** Aborted once the client is closed. */
  readonly closed: AbortSignal;
}

/** Starts a call with its remaining timeout. */
type Begin<By, Options, Result> = (by: By, options: Options) => Promise<Result>;

/**
 * Routes each call to the current session, to the replacement session while one is being opened, or to unary
 * RPCs if there is no session.
 */
export class CallRoutes implements SessionSource, TransactionClient {
  readonly turns = new Turns();
  readonly departures: Departures;
  readonly #parts: RouteParts;
  /** Runs calls without a session. */
  readonly #plain: KvClient;
  #bound: BoundClient | undefined;
  /** Whether `tryLock` or the like has been called, so that an undefined fence may be its result. */
  #triesLocks = false;

  constructor(parts: RouteParts) {
    this.#parts = parts;
    this.#plain = new KvClient(parts.unary);
    this.departures = new Departures(this.requestTimeoutMs, () => this.lastError !== undefined);
  }

  get requestTimeoutMs(): number {
    return this.#parts.options.requestTimeoutMs;
  }

  get closed(): AbortSignal {
    return this.#parts.closed;
  }

  /** The most recent session, if there is one. */
  get session(): Session | undefined {
    return this.#parts.sessions?.current;
  }

  get lastError(): QuorateError | undefined {
    return this.#parts.sessions?.lastError;
  }

  async onSession(action: string, options: CallOptions): Promise<SessionClient> {
    const sessions = this.#requireSession(action);
    const ready = sessions.ready(action, options).then((session) => {
      if (session.endError !== undefined) throw session.endError;
      return this.#boundTo(session);
    });
    // A registration can look for another history instead.
    return action === "register" ? ready : ready.catch(this.#parts.fail);
  }

  /** Rejects `fence: undefined` if the value may have come from a failed `tryLock`. */
  checkFence(action: string, options: MutationOptions): void {
    if (!this.#triesLocks || !("fence" in options) || options.fence !== undefined) return;
    throw new InvalidArgument(
      `${action}: options.fence is undefined, which \`tryLock\` returns when the lock is taken; omit the option to write without a fence`,
    );
  }

  /** Starts a key-value call. */
  onKeys<Options extends MutationOptions, Result>(
    action: string,
    options: Options,
    begin: Begin<KvClient, Options, Result>,
  ): Promise<Result> {
    this.checkFence(action, options);
    const { sessions, fail } = this.#parts;
    if (sessions === undefined) return begin(this.#plain, options).catch(fail);
    // Fast path: no deadline, and no wait for the session.
    if (!sessions.isUnsettled) return begin(this.#boundTo(sessions.current).kv, options).catch(fail);
    return this.#onNext(sessions, action, options, ({ kv }, left) => begin(kv, left));
  }

  /**
   * Starts a read. While the session is disconnected, a serializable read goes to any node. If the read
   * specifies a history ID before the client has learned the cluster's, the responding node checks it.
   */
  toRead<Options extends ReadOptions, Result>(
    action: string,
    options: Options,
    begin: Begin<KvClient, Options, Result>,
  ): Promise<Result> {
    const { pool, sessions } = this.#parts;
    const isAway = sessions?.isUnsettled === true || sessions?.current.state === "suspended";
    const isPlain =
      pool.history.named(options.history) !== pool.history.id ||
      (isAway && options.consistency === "serializable");
    if (isPlain) return begin(this.#plain, options).catch(this.#parts.fail);
    const read = this.onKeys(action, options, begin);
    if (sessions === undefined || options.consistency !== "serializable") return read;
    return this.#orElsewhere(read, options, (left) => begin(this.#plain, left));
  }

  /** Hedges a read: if the node does not respond soon, the read is also sent to another node. */
  #orElsewhere<Options extends CallOptions, Result>(
    read: Promise<Result>,
    options: Options,
    elsewhere: (left: Options) => Promise<Result>,
  ): Promise<Result> {
    const timeoutMs = options.timeoutMs ?? this.requestTimeoutMs;
    const hedgeDelayMs = bounds.silenceTimeoutMs;
    if (timeoutMs <= hedgeDelayMs) return read;
    return new Promise((resolve, reject) => {
      let last = read;
      const timer = setTimeout(() => {
        last = elsewhere({ ...options, timeoutMs: timeoutMs - hedgeDelayMs });
        // If both reads fail, report the session's error, which is more informative.
        last.then(resolve, () => read.catch(reject));
      }, hedgeDelayMs);
      read.then(
        (result) => {
          clearTimeout(timer);
          resolve(result);
        },
        (error: unknown) => {
          clearTimeout(timer);
          if (last === read) reject(error);
        },
      );
    });
  }

  read(path: string, options: ReadOptions): Promise<GetOutcome> {
    return this.toRead("get", options, (kv, left) => kv.read(path, left));
  }

  /** Reads and watches that continue across sessions. */
  readonly lasting: ConditionClient & Pick<QueueClient, "list"> = {
    read: (path, options) => this.#overSessions(() => this.read(path, options)),
    list: (path, options = {}) =>
      this.#overSessions(() => this.toRead("list", options, (kv, left) => kv.list(path, left))),
    watch: (path, options) => this.#parts.watch(path, options),
  };

  /** Runs a read. If the session expires during the read, retries it on the replacement session, if any. */
  async #overSessions<Result>(read: () => Promise<Result>): Promise<Result> {
    const { sessions } = this.#parts;
    for (;;) {
      const session = sessions?.current;
      try {
        return await read();
      } catch (error) {
        const isFollowed = sessions?.isReopening === true || sessions?.current !== session;
        if (!(error instanceof SessionExpired && isFollowed)) throw error;
      }
    }
  }

  txn(spec: TxnSpec, options: MutationOptions): Promise<TxnOutcome> {
    return this.onKeys("transact", options, (kv, left) => kv.txn(spec, left));
  }

  /** Starts acquiring a lock, permit or leadership that is tied to the session. */
  toOwn<Options extends CallOptions, Result>(
    action: string,
    options: Options,
    begin: Begin<SessionClient, Options, Result>,
  ): Promise<Result> {
    const sessions = this.#requireSession(action);
    if (action.startsWith("try")) this.#triesLocks = true;
    if (!sessions.isUnsettled) return begin(this.#boundTo(sessions.current), options).catch(this.#parts.fail);
    const withTimeout = { ...options, timeoutMs: options.timeoutMs ?? Number.POSITIVE_INFINITY };
    return this.#onNext(sessions, action, withTimeout, begin);
  }

  /** Runs operations whose results do not depend on a session. */
  readonly runner: OperationRunner = {
    sessionId: 0,
    run: (request, convert, options) => {
      const { sessions, unary, fail } = this.#parts;
      const run = (by: OperationRunner, left: typeof options) => by.run(request, convert, left);
      if (sessions?.isUnsettled !== true) return run(sessions?.current ?? unary, options).catch(fail);
      return this.#onNext(sessions, callName(request.case), options, (by, left) => run(by.session, left));
    },
  };

  /** Renews explicitly granted leases, which survive when the session is replaced. */
  readonly renewer: Renewer = {
    renew: (leaseId, options) => {
      const { sessions, keepAlives } = this.#parts;
      const renewer = sessions?.isReopening === true ? undefined : sessions?.current;
      return (renewer ?? keepAlives).renew(leaseId, options);
    },
  };

  async #onNext<Options extends CallOptions, Result>(
    sessions: SessionSuccession,
    action: string,
    options: Options,
    begin: Begin<BoundClient, Options, Result>,
  ): Promise<Result> {
    const deadline = new Deadline(options.timeoutMs ?? this.requestTimeoutMs);
    try {
      return await sessions.whenReady(action, options, (session) =>
        begin(this.#boundTo(session), { ...options, timeoutMs: deadline.leftMs }),
      );
    } catch (error) {
      return this.#parts.fail(error);
    } finally {
      deadline.cancel();
    }
  }

  #boundTo(session: Session): BoundClient {
    if (this.#bound?.session !== session) {
      this.#bound = new BoundClient(session, this, this.#parts);
    }
    return this.#bound;
  }

  #requireSession(action: string): SessionSuccession {
    const { sessions } = this.#parts;
    if (sessions === undefined) {
      throw new InvalidArgument(`${action}: needs a session; connect without { session: false }`);
    }
    return sessions;
  }
}
