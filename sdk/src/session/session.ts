import type { SessionReply } from "@quorate/proto";
import { bounds } from "../bounds.js";
import type { OperationRequest, OperationResponse, OperationRunner } from "../calls/operation.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { InterruptiblePause } from "../endpoints/interruptible-pause.js";
import { isTransient, lacksRight } from "../errors/classification.js";
import { mostInformativeError } from "../errors/most-informative-error.js";
import {
  Closed,
  HistoryChanged,
  type MutationId,
  type QuorateError,
  SessionExpired,
  Unavailable,
} from "../errors/quorate-error.js";
import type { CallFailure } from "../errors/wire-error.js";
import type { LeaseId } from "../kv/lease-id.js";
import { LeaseKeeper } from "../lease/lease-keeper.js";
import type { Renewal, Renewer, RenewOptions } from "../lease/renewer.js";
import { LeaseThread } from "../lease/thread/lease-thread.js";
import type { ClientOptions, ConnectionState } from "../options/options.js";
import type { CallOptions } from "../process/call-options.js";
import { lookingController } from "../process/looking-controller.js";
import { refuseAborted } from "../process/timeout.js";
import { type Dialled, dial } from "./dialer.js";
import { Goodbye } from "./goodbye.js";
import { dialNewSession } from "./opening.js";
import type { OperationQueue } from "./operation-queue.js";
import { OperationSender } from "./operation-sender.js";
import { SessionIdentity } from "./session-identity.js";
import { Mover } from "./session-mover.js";
import { SessionRenewals } from "./session-renewals.js";
import { SessionStates } from "./session-states.js";
import type { SessionStream, StreamHandlers } from "./session-stream.js";

/**
 * A session: one stream at a time, replaced when it breaks, and the operations, which outlive their stream.
 * Keepalives do not wait for operations.
 *
 * Invariant: the session is known to be over at the first answer that says so; and its own clock, which runs
 * ahead of the servers', says that it may have expired no later than they do.
 */
export class Session implements OperationRunner, Renewer {
  readonly #pool: EndpointPool;
  readonly #options: ClientOptions;
  readonly #sender: OperationSender;
  readonly #queue: OperationQueue;
  readonly #handlers: StreamHandlers;
  readonly #mover: Mover;
  readonly #renewals: SessionRenewals;
  readonly #lapseListeners = new Set<(reason: QuorateError) => void>();
  /** Told once it is known whether a session that may have expired lives on. */
  readonly #undecided = new Set<() => void>();
  /** Looks at the clock, so that a process that was paused sees a loss even before its timers run. */
  readonly #lost = lookingController(() => this.#keeper?.lapsed);
  readonly #states: SessionStates;
  readonly #retryPause = new InterruptiblePause();
  readonly #identity: SessionIdentity;
  #current: SessionStream | undefined;
  #keeper: LeaseKeeper | undefined;
  /** Undefined where the application does not ask for one. */
  readonly #thread: LeaseThread | undefined;
  /** Why there is no stream, or why the servers refuse. */
  #trouble: QuorateError | undefined;
  #closing = false;
  #closed: Promise<void> | undefined;
  /** Why the session is over; undefined while it is not. */
  #endReason: QuorateError | undefined;
  readonly #goodbye: Goodbye;

  private constructor(pool: EndpointPool, options: ClientOptions) {
    this.#pool = pool;
    this.#options = options;
    this.#identity = new SessionIdentity(pool.history, options.sessionTtlMs, options.clientInfo);
    this.#states = new SessionStates(options.onStateChange);
    if (options.busy !== undefined) this.#thread = new LeaseThread(pool, options.sessionTtlMs, options.busy);
    this.#sender = new OperationSender({
      backoff: options.backoff,
      requestTimeoutMs: options.requestTimeoutMs,
      mutationId: (sequence) => this.#identity.mutationId(sequence),
      stream: () => this.#current,
      trouble: () => this.#trouble,
      onDrained: () => this.#goodbye.drained(),
      onSilent: (stream, silentMs) => this.#mover.silent(stream, silentMs),
    });
    this.#queue = this.#sender.queue;
    this.#goodbye = new Goodbye({
      isBusy: () => this.#queue.size > 0,
      isOver: () => this.#states.over,
      ask: () => this.#current?.sendClose(this.#queue.lowestPending),
    });
    this.#handlers = {
      onHistory: (told, named, endpoint) => pool.history.strange(told, named, endpoint),
      onReply: (stream, reply) => this.#replied(stream, reply),
      onDrain: (stream) => {
        if (stream === this.#current) this.#sender.flush();
      },
      onUnsendable: (operation, cause) => this.#sender.unsendable(operation, cause),
      onEnd: (stream, failure) => this.#streamEnded(stream, failure),
    };
    this.#mover = new Mover({
      pool,
      handlers: this.#handlers,
      hello: () => this.#identity.hello,
      current: () => this.#current?.endpoint,
      validMs: () => this.#keeper?.validMs ?? 0,
      adopt: (dialled) => this.#adopt(dialled),
      expired: (error) => {
        // A move may reach its node just after the client has closed the session.
        if (!this.#goodbye.isAsked) this.#expire(error);
      },
    });
    this.#renewals = new SessionRenewals({
      pool,
      backoff: options.backoff,
      queue: this.#queue,
      secret: this.#identity.secret,
      stream: () => this.#current,
      isClosing: () => this.#closing,
      sessionId: () => this.sessionId,
      move: (stream, isNeeded) => this.#mover.leave(stream, isNeeded),
    });
  }

  /**
   * Creates a session at some endpoint. Rejects with NoQuorum, Unavailable or DeadlineExceeded after
   * `connectTimeoutMs`, with Cancelled when `signal` is aborted. `onTrouble` is called with the error of each
   * failed attempt.
   */
  static async open(
    pool: EndpointPool,
    options: ClientOptions,
    signal: AbortSignal | undefined,
    onTrouble?: (error: QuorateError) => void,
  ): Promise<Session> {
    const session = new Session(pool, options);
    const { hello } = session.#identity;
    session.#begin(await dialNewSession(pool, options, hello, session.#handlers, signal, onTrouble));
    try {
      await session.#thread?.start(session.sessionId, hello.secret);
      refuseAborted("connect", signal);
    } catch (error) {
      await session.close();
      throw error;
    }
    return session;
  }

  get sessionId(): number {
    return this.#identity.id;
  }

  get state(): ConnectionState {
    return this.#states.current;
  }

  /** Why the session does not work now: no stream, or a node that refuses. Undefined when it works. */
  get trouble(): QuorateError | undefined {
    if (this.isInDoubt && this.#keeper?.trouble !== undefined) return this.#keeper.trouble;
    // A past refusal means nothing once every operation issued since has been answered.
    return this.#current !== undefined && this.#queue.size === 0 ? undefined : this.#trouble;
  }

  /** Aborted when the session has ended or first may have ended, whichever comes first. */
  get lostSignal(): AbortSignal {
    return this.#lost.signal;
  }

  /** Whether the session may have expired, by the client's own clock. */
  get lapsed(): boolean {
    return this.#keeper === undefined || this.#keeper.lapsed;
  }

  /** Whether the servers may have ended it, and none has said so or renewed it yet. */
  get isInDoubt(): boolean {
    return this.refusal === undefined && this.lapsed;
  }

  /** Resolves once the session is not in doubt, and has it renewed for that. */
  async decided(): Promise<void> {
    if (!this.isInDoubt) return;
    this.#keeper?.renew();
    await new Promise<void>((resolve) => this.#undecided.add(resolve));
  }

  #decide(): void {
    for (const tell of this.#undecided) tell();
    this.#undecided.clear();
  }

  /** Calls `listener` whenever the session ended or may have; the returned function unsubscribes. */
  onLapse(listener: (reason: QuorateError) => void): () => void {
    this.#lapseListeners.add(listener);
    return () => this.#lapseListeners.delete(listener);
  }

  run<T>(
    request: OperationRequest,
    convert: (response: OperationResponse) => T,
    options: CallOptions,
  ): Promise<T> {
    const refusal = this.refusal;
    return refusal === undefined ? this.#sender.run(request, convert, options) : Promise.reject(refusal);
  }

  /** Renews a lease, the session's own or another one, as long as the session is not over. */
  async renew(leaseId: LeaseId, options: RenewOptions): Promise<Renewal> {
    const refusal = this.refusal;
    // While the client is closing, keep renewing: operations under way still need the session.
    if (refusal instanceof HistoryChanged) return { ttlMs: 0, sentAtMs: performance.now(), changed: refusal };
    if (refusal !== undefined && this.#states.over) throw refusal;
    return this.#renewals.renew(leaseId, options);
  }

  /** The sequence of the next operation: outcomes can be asked for lower ones only. */
  get nextSequence(): number {
    return this.#queue.nextSequence;
  }

  /** Whether a mutation belongs to this session. */
  isOwn(mutation: MutationId): boolean {
    return this.#identity.isOwn(mutation);
  }

  /** Whether an operation still waits for its answer. */
  isPending(sequence: number): boolean {
    return this.#queue.isPending(sequence);
  }

  /** Nobody will ask for the outcome of a given-up mutation any more: its result may be forgotten. */
  settleDoubt(sequence: number): void {
    this.#queue.settleDoubt(sequence);
  }

  /**
   * Ends the session: waits a bounded time for outstanding operations, then for the session's end, so that
   * its keys and locks are free at once. Never rejects; without a stream the session ends by its TTL.
   */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    this.#closing = true;
    // The pause before a reconnect may last longer than `close` waits, which would leave the locks held.
    this.#retryPause.wake();
    this.#decide();
    await this.#goodbye.say();
    this.#end("closed", new Closed("the client was closed"));
  }

  /** Why nothing can be done on the session any more; undefined while something can. */
  get refusal(): QuorateError | undefined {
    if (this.#closing) return new Closed("the client is closed");
    if (this.#states.over) {
      const cause = this.#endReason;
      if (cause instanceof HistoryChanged) return new HistoryChanged(cause.message, { cause });
      return new SessionExpired(`session ${this.sessionId} expired`);
    }
    return undefined;
  }

  #begin(dialled: Dialled): void {
    const { welcome, askedAtMs } = dialled;
    this.#identity.id = Number(welcome.sessionId);
    this.#keeper = new LeaseKeeper({
      renewer: this,
      leaseId: this.sessionId,
      ttlMs: Number(welcome.ttlMs),
      sentAtMs: askedAtMs,
      shared: this.#thread?.lease,
      onLapse: () => this.#lapsed(),
      onRevival: () => this.#decide(),
      onGone: (changed) =>
        this.#expire(changed ?? new SessionExpired(`session ${this.sessionId} does not exist any more`)),
    });
    this.#adopt(dialled);
  }

  /** Makes a welcomed stream the current one. The one before, if any, delivers what it still owes. */
  #adopt({ stream, welcome, askedAtMs }: Dialled): void {
    if (this.#states.over || (this.#closing && this.#current !== undefined)) {
      stream.destroy(new Closed("the session has ended"));
      return;
    }
    if (stream.ended) {
      // It broke between its welcome and now, when nobody was listening.
      if (this.#current === undefined) void this.#reconnect(stream.endpoint);
      return;
    }
    const previous = this.#current;
    this.#current = stream;
    this.#trouble = undefined;
    this.#pool.stagger.joined({
      nodeSessions: Number(welcome.sessions),
      clusterSessions: Number(welcome.clusterSessions ?? 0),
      ttlMs: Number(welcome.ttlMs),
    });
    this.#renewals.resume();
    this.#pool.learn(stream.endpoint);
    previous?.replaced(this.#sender.expectsOf(previous));
    this.#states.connected();
    // A welcome renews the session for its full TTL.
    this.#keeper?.renewed(askedAtMs, Number(welcome.ttlMs));
    this.#sender.flush();
    this.#goodbye.askAgain();
    this.#hinted(stream, welcome.leaderEndpoint);
  }

  #hinted(stream: SessionStream, leaderEndpoint: string): void {
    if (stream.isStopping && this.#pool.stagger.isCrowded) {
      this.#mover.dismissed(stream, () => stream === this.#current && !this.#closing);
    }
    if (this.#pool.stagger.isCrowded) this.#mover.towards(undefined);
    else if (leaderEndpoint !== "" && this.#options.followLeader) this.#mover.towards(leaderEndpoint);
  }

  #replied(stream: SessionStream, reply: SessionReply): void {
    this.#pool.learnMembers(reply.endpoints);
    // Answers to writes come in the order of their revisions.
    const last = reply.results.at(-1)?.result;
    if (last?.case === "put" || last?.case === "txn" || last?.case === "delete") {
      this.#pool.history.saw(last.value.revision);
    }
    const { settled, trouble, expired } = this.#queue.answer(stream, reply.results, performance.now());
    if (expired !== undefined) this.#expire(expired);
    if (stream === this.#current) {
      if (trouble !== undefined) {
        this.#trouble = trouble;
        this.#mover.refused();
      } else if (settled > 0) {
        this.#trouble = undefined;
        this.#mover.served();
      }
      this.#hinted(stream, reply.leaderEndpoint);
    }
    if (this.#queue.size === 0) this.#goodbye.drained();
  }

  #streamEnded(stream: SessionStream, failure: CallFailure): void {
    this.#queue.streamEnded(stream);
    if (this.#endReason !== undefined) {
      // No other stream will bring the outcome of the operations that this one owed answers to.
      this.#sender.stop(this.#endReason);
      this.#goodbye.drained();
      return;
    }
    if (stream !== this.#current) {
      this.#sender.scheduleFlush();
      return;
    }
    this.#current = undefined;
    if (this.#goodbye.isAsked && !isTransient(failure.error)) {
      this.#goodbye.answered();
      return;
    }
    if (failure.error.code === "SESSION_EXPIRED") {
      this.#expire(failure.error);
      return;
    }
    this.#trouble = new Unavailable(`the session's stream broke: ${failure.error.message}`, {
      cause: failure.error,
    });
    this.#states.suspended();
    void this.#reconnect(stream.endpoint);
  }

  /**
   * Dials until a node welcomes the session, or it has expired or been closed. The endpoint `broken` is tried
   * last.
   */
  async #reconnect(broken: string): Promise<void> {
    this.#pool.failed(broken, performance.now());
    this.#pool.stagger.isResuming = true;
    const reconnectMs = this.#pool.stagger.reconnectMs(this.#keeper?.freshness ?? 0);
    if (reconnectMs > bounds.tickMs && !this.#closing) await this.#retryPause.wait(reconnectMs);
    if (this.#current !== undefined || this.#states.over) return;
    const outcome = await dial(this.#pool, this.#options, {
      hello: this.#identity.hello,
      handlers: this.#handlers,
      preferred: this.#mover.leader === broken ? undefined : this.#mover.leader,
      avoided: broken,
      validMs: () => this.#keeper?.validMs ?? 0,
      // A move that was under way may have succeeded in the meantime.
      stopped: () => this.#current !== undefined || this.#states.over,
      onTrouble: (error) => {
        this.#trouble =
          this.#trouble?.code === "HISTORY_CHANGED" ? mostInformativeError(this.#trouble, error) : error;
        // The TTL has passed, and the nodes that answer have another history or no longer admit the client:
        // waiting cannot help.
        if ((error.code === "HISTORY_CHANGED" || lacksRight(error)) && this.lapsed) this.#expire(error);
      },
      pause: (ms) => this.#retryPause.wait(ms),
    });
    if (outcome.kind === "dialled") this.#adopt(outcome.dialled);
    else if (outcome.kind === "refused") this.#expire(outcome.error);
  }

  #lapsed(): void {
    if (this.#endReason === undefined && this.#trouble?.code === "HISTORY_CHANGED") {
      this.#expire(this.#trouble);
      return;
    }
    const reason =
      this.#endReason ??
      new SessionExpired(`session ${this.sessionId} may have expired: no keepalive succeeded within its TTL`);
    this.#lost.abort(reason);
    for (const listener of [...this.#lapseListeners]) listener(reason);
  }

  #expire(error: QuorateError): void {
    if (this.#states.over) return;
    // SessionExpired would be true but hide the cause: with another history, everything else that was read is
    // void too.
    const reason =
      error.code === "HISTORY_CHANGED"
        ? new HistoryChanged(`session ${this.sessionId} is gone: ${error.message}`, { cause: error })
        : new SessionExpired(`session ${this.sessionId} expired: ${error.message}`, { cause: error });
    this.#end("expired", reason);
  }

  #end(state: "expired" | "closed", reason: QuorateError): void {
    this.#endReason = reason;
    this.#pool.stagger.isResuming = false;
    this.#states.ended(state);
    this.#decide();
    // Also tells listeners that carried on after an earlier lapse: now the session is over for good.
    if (this.lapsed) this.#lapsed();
    this.#keeper?.stop();
    this.#thread?.close();
    this.#renewals.close();
    this.#mover.stop();
    const stream = this.#current;
    this.#current = undefined;
    // Wait for the answers still owed: the servers refuse what came too late, and a refusal is better than an
    // unknown outcome.
    const owing = state === "expired" && stream !== undefined && this.#sender.expectsOf(stream);
    this.#sender.stop(reason, owing ? stream : undefined);
    if (owing) stream.replaced(true);
    else stream?.destroy(reason);
    this.#retryPause.wake();
    this.#goodbye.answered();
  }
}
