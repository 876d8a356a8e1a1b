import type { Message } from "@bufbuild/protobuf";
import type { GrpcMethod } from "@quorate/proto";
import { bounds } from "../bounds.js";
import type { Connection } from "../connection/connection.js";
import type { Connections } from "../connection/connections.js";
import { Dialler, type Evidence } from "../connection/dialler.js";
import { BULK_BYTES, type Traffic, traffic } from "../connection/traffic.js";
import { EndpointErrors } from "../endpoints/endpoint-errors.js";
import type { EndpointOrder } from "../endpoints/endpoint-pool.js";
import { mayBeForeign, Rejections } from "../endpoints/rejections.js";
import { callName } from "../errors/call-name.js";
import { isAmbiguous, isTransient, retryAfterMsOf } from "../errors/classification.js";
import { duration } from "../errors/duration.js";
import {
  Cancelled,
  Closed,
  InvalidArgument,
  OutcomeUnknown,
  type QuorateError,
  Unavailable,
} from "../errors/quorate-error.js";
import { onAbort } from "../process/abort-listeners.js";
import { type BackoffOptions, backoffMs } from "../process/backoff.js";
import type { CallOptions } from "../process/call-options.js";
import { Deadline } from "../process/deadline.js";
import { callHealthOf } from "./call-health.js";
import { currentTrace } from "./trace-context.js";
import { type FailedAttempt, type ServedAttempt, sendUnary } from "./unary-attempt.js";

/** A read waits for one node at least until the health check would have found that node silent. */
const SHARE_MIN_MS = 2 * bounds.silenceTimeoutMs + bounds.lastTriesMs;

/** A unary call: its request, and whether it is safe to retry. */
export interface UnaryCall<Request extends Message, Response extends Message> {
  readonly method: GrpcMethod<Request, Response>;
  readonly request: Request;
  readonly mutation: boolean;
  /** The secret of the session that the request refers to. */
  readonly sessionSecret?: string | undefined;
  /** Whether a response with any history ID is accepted. */
  readonly unbound?: boolean;
  /**
   * Whether the call is expensive for the server. If so, the first node gets the whole remaining timeout
   * instead of a share.
   */
  readonly expensive?: boolean;
  /** Whether the SDK makes the call by itself, also for an idle application. */
  readonly isBackground?: boolean;
  /**
   * Whether a node can serve the call only with a quorum. After a failure, other nodes do not even get it.
   */
  readonly needsQuorum?: boolean;
  /** Whether the timeout restarts while the response is arriving. */
  readonly isPage?: boolean;
  /** By default, the size of the request decides which connections the call can share. */
  readonly traffic?: Traffic | undefined;
  /** The token to present in place of the client's. */
  readonly token?: string;
  readonly renewal?: RenewalTraits;
  /** Overrides how each attempt is sent, for streaming calls and batches. */
  readonly send?: typeof sendUnary<Request, Response>;
}

/**
 * How a keepalive differs from a read. Each of its attempts runs to the end, since a late response counts.
 */
export interface RenewalTraits {
  /** The longest wait before another node is tried. A short TTL cannot wait for the health check. */
  readonly hedgeDelayMs: number;
  /** Whether a rejection by another cluster would end the lease, rather than fail one call. */
  readonly isLasting: boolean;
  /** Called with each attempt's error. It aborts the call if that is final. */
  readonly onError: (error: QuorateError) => void;
}

/** Options of a call that may require a specific history ID. */
export interface BoundCallOptions extends CallOptions {
  readonly history?: string | undefined;
}

/** What the calls of one client share. */
export interface AttemptParts {
  readonly connections: Connections;
  readonly backoff: BackoffOptions;
  /** Whether the caller has been closed. Its connections may stay open to end a session. */
  readonly isClosed?: () => boolean;
  readonly order: () => EndpointOrder;
  /** Called with the endpoint that responded. */
  readonly served: (endpoint: string) => void;
}

/**
 * The attempts of one unary call. If the connection of a read starts to fail, the read is also sent to the
 * next node, and the first response counts. A mutation stays with its node, since a second copy could be
 * applied too.
 */
export class CallAttempts<Request extends Message, Response extends Message> {
  readonly #parts: AttemptParts;
  readonly #call: UnaryCall<Request, Response>;
  readonly #options: BoundCallOptions & { readonly timeoutMs: number };
  readonly #bytes: Buffer;
  readonly #rejections: Rejections;
  readonly #dialler: Dialler;
  readonly #deadline: Deadline;
  readonly #errors = new EndpointErrors();
  /** Cancels each running attempt. */
  readonly #running = new Set<() => void>();
  readonly #trace = currentTrace();
  #resolve: (response: Response) => void = () => undefined;
  #reject: (error: unknown) => void = () => undefined;
  /** The endpoints that the current round has not tried yet. */
  #untried = new Set<string>();
  /** Whether the call waits for an attempt, which then handles the timeout and the signal. */
  #isSending = false;
  #isOver = false;
  #isServed = false;
  #hasSeenSilence = false;

  /** `only` restricts the call to one endpoint. @throws InvalidArgument if the request cannot be encoded. */
  constructor(
    parts: AttemptParts,
    call: UnaryCall<Request, Response>,
    options: BoundCallOptions & { readonly timeoutMs: number },
    only: string | undefined,
  ) {
    this.#parts = parts;
    this.#call = call;
    this.#options = options;
    this.#bytes = encoded(call);
    const { connections } = parts;
    const { pool } = connections;
    const { renewal } = call;
    const ownTraffic = call.traffic ?? trafficOf(call, this.#bytes.length);
    const waitMaxMs = renewal?.hedgeDelayMs ?? Number.POSITIVE_INFINITY;
    const headStartMs = (): number => Math.min(waitMaxMs, pool.pacing.headStartMs());
    this.#rejections = new Rejections(
      only === undefined
        ? pool
        : { endpoints: [only], given: [only], history: pool.history, connectedAtMs: 0 },
      () => renewal?.isLasting === true,
    );
    this.#deadline = new Deadline(options.timeoutMs, () => this.#isWanted());
    this.#dialler = new Dialler(connections, {
      traffic: ownTraffic,
      evidence: (connection) => this.#evidence(connection),
      isWanted: () => this.#isWanted(),
      targets: () => {
        const all = only ? [only] : connections.candidates(ownTraffic, parts.order());
        this.#untried = new Set(all);
        return this.#rejections.sorted(all);
      },
      headStartMs,
      seeksNearest: () => connections.isQuiet,
      // A renewal costs no more than a ping, so after a silence it races like one.
      hedgeDelayMs: () => renewal && (this.#hasSeenSilence ? headStartMs() : renewal.hedgeDelayMs),
      send: (connection, next) =>
        this.#attempt(connection, next).catch((error: unknown) => this.#fail(error)),
      pauseMs: (round, spentMs) =>
        this.#pauseMs(
          Math.max(0, Math.min(waitMaxMs, backoffMs(round, parts.backoff, Math.random)) - spentMs),
        ),
      onError: (endpoint, error) => this.#failed(endpoint, error),
    });
  }

  async run(): Promise<Response> {
    const { signal } = this.#options;
    const forget = signal && onAbort(signal, () => this.#isWanted());
    try {
      return await new Promise<Response>((resolve, reject) => {
        this.#resolve = resolve;
        this.#reject = reject;
        // A mutation that is aborted, or whose client is closed, right after the call must not be sent.
        Promise.resolve()
          .then(() => this.#dialler.start())
          .catch(reject);
      });
    } finally {
      forget?.();
      this.#deadline.cancel();
      for (const cancel of this.#running) cancel();
      // The dial of a failed call may help the next, whose timeout can be shorter than a round trip.
      const { isBackground, renewal } = this.#call;
      this.#dialler.stop(!(this.#isServed || isBackground || renewal?.isLasting));
    }
  }

  get #name(): string {
    return callName(this.#call.method.path);
  }

  /**
   * A mutation can be sent only once. A read that has waited a second for one node would miss the recovery
   * time if it did so at another.
   */
  #evidence(connection: Connection): Evidence {
    const { mutation, needsQuorum, renewal } = this.#call;
    if (mutation) {
      // A confirmation takes about as long as a write, so it is worth its time only during a failover.
      const { isQuiet, pool } = this.#parts.connections;
      const isFailingOver = !isQuiet && pool.members.length !== 1;
      return needsQuorum && isFailingOver && connection.mayLackQuorum ? "quorum" : "response";
    }
    if (!this.#hasSeenSilence || renewal !== undefined) return "none";
    return needsQuorum ? "quorum" : "response";
  }

  /** Returns whether the call may start another attempt. Fails the call if it cannot continue. */
  #isWanted(): boolean {
    if (this.#isOver || this.#isSending) return false;
    const { signal, timeoutMs } = this.#options;
    if (this.#parts.connections.isClosed || this.#parts.isClosed?.())
      this.#fail(new Closed("the client is closed"));
    else if (signal?.aborted) this.#fail(new Cancelled(`${this.#name}: aborted`, { cause: signal.reason }));
    else if (this.#deadline.passed) {
      this.#dialler.reportSlow(0, Math.min(timeoutMs, bounds.redialMs));
      this.#fail(this.#errors.gaveUp(`${this.#name}: gave up after ${duration(timeoutMs)}`));
    }
    return !this.#isOver;
  }

  #fail(error: unknown): void {
    this.#isOver = true;
    this.#reject(error);
  }

  #pauseMs(ms: number): number {
    const waitMs = retryAfterMsOf(this.#errors.mostInformative) + ms;
    const { leftMs } = this.#deadline;
    // Shorten a backoff that would pass the deadline, so that a node that recovers in time is still tried.
    return waitMs >= leftMs ? Math.max(leftMs / 2, bounds.lastTriesMs) : waitMs;
  }

  /** Sends the call. Rejects if it cannot be retried. `next` starts another attempt beside this one. */
  async #attempt(connection: Connection, next: () => void): Promise<void> {
    const { method, request, mutation, expensive, unbound, sessionSecret, send = sendUnary } = this.#call;
    const { isBackground, renewal, token } = this.#call;
    const needsQuorum = mutation || this.#call.needsQuorum === true;
    const { connections } = this.#parts;
    const { pool } = connections;
    const { endpoint } = connection;
    const shared = callHealthOf(connection, connections);
    const { health, calls, quorumCalls } = shared;
    const left = Math.max(1, this.#untried.size);
    const remainingMs = this.#deadline.leftMs;
    // A mutation is never timed out early to try another node, since that would make its outcome unknown.
    const shareMs =
      mutation || expensive || renewal ? remainingMs : Math.max(SHARE_MIN_MS, remainingMs / left);
    const timeoutMs = Math.min(remainingMs, shareMs);
    const history = unbound === true ? "" : pool.history.named(this.#options.history);
    let cancel = (): void => undefined;
    let isBypassed = false;
    const bypass = (failure: QuorateError): void => {
      if (mutation || isBypassed) return;
      isBypassed = true;
      this.#hasSeenSilence = true;
      this.#isSending = false;
      this.#failed(endpoint, failure);
      next();
    };
    const sent = send(connection, {
      ...{ method, request, timeoutMs, history, sessionSecret, token },
      bytes: this.#bytes,
      isPage: this.#call.isPage,
      signal: this.#options.signal,
      trace: this.#trace,
      onStart: (cancelAttempt) => {
        cancel = cancelAttempt;
        this.#running.add(cancel);
      },
    });
    this.#isSending = renewal === undefined;
    calls.set(bypass, this.#bytes.length);
    if (needsQuorum) quorumCalls.add(bypass);
    health.expectResponse();
    const attempt = await sent;
    calls.delete(bypass);
    quorumCalls.delete(bypass);
    this.#running.delete(cancel);
    if (!isBypassed) this.#isSending = false;
    if (this.#isOver) return;
    if (attempt.kind === "answered") {
      pool.succeeded(endpoint);
      if (needsQuorum) health.markServing({ isBackground: renewal?.isLasting });
      else health.responded({ isBackground });
      this.#responded(connection, attempt, history);
      return;
    }
    const { error, fromServer } = attempt.failure;
    if (!fromServer && (error.code === "DEADLINE_EXCEEDED" || this.#options.signal?.aborted))
      shared.gaveUpAtMs = performance.now();
    if (fromServer) {
      connection.responded();
      // A node that lags reports an unknown outcome for each mutation, and must not get the next one too.
      if (isAmbiguous(error)) connections.disturbed();
      else pool.succeeded(endpoint);
    } else if (!this.#options.signal?.aborted) pool.failed(endpoint, performance.now());
    if (fromServer && !isTransient(error)) health.responded({ isBackground });
    // A denied call says nothing about the connection.
    if (error.code !== "PERMISSION_DENIED") connection.rejected(error);
    if (error.code === "UNAVAILABLE" || error.code === "NO_QUORUM") connections.disturbed();
    // If this attempt had all the remaining time, report its timeout, unless an earlier attempt gave a more
    // informative error.
    this.#rejected(endpoint, attempt, timeoutMs < remainingMs || this.#errors.mostInformative !== undefined);
  }

  #responded(connection: Connection, result: ServedAttempt<Response>, named: string): void {
    const { endpoint } = connection;
    const { unbound, mutation } = this.#call;
    const mismatch = unbound
      ? undefined
      : this.#parts.connections.pool.history.mismatch(result.history, named, endpoint);
    if (mismatch !== undefined) connection.rejected(mismatch);
    if (mismatch === undefined) {
      this.#isOver = true;
      this.#isServed = true;
      this.#parts.served(endpoint);
      this.#resolve(result.response);
    } else if (mutation) {
      // A node that reports no history ID has applied it, and may belong to a different cluster.
      const doubt = "the request may have been applied before the history ID changed";
      throw new OutcomeUnknown(`${this.#name}: ${doubt}: ${mismatch.message}`, { cause: mismatch });
    } else this.#failed(endpoint, mismatch);
  }

  /**
   * Throws unless the call can be retried. `passable` is true if a timeout fails only this attempt rather
   * than the whole call.
   */
  #rejected(endpoint: string, { failure }: FailedAttempt, passable: boolean): void {
    const { error, fromServer } = failure;
    if (this.#call.mutation && (!fromServer || isAmbiguous(error))) {
      const message = `${this.#name}: the request was sent, but its outcome is unknown: ${error.message}`;
      throw new OutcomeUnknown(message, { cause: error });
    }
    // Each check of a wrong password counts towards a lockout.
    if (error.code === "UNAUTHENTICATED" && this.#call.expensive) throw error;
    const slow = error.code === "DEADLINE_EXCEEDED" && passable;
    if (!isTransient(error) && !slow && !mayBeForeign(error) && this.#call.renewal === undefined) throw error;
    this.#hasSeenSilence ||= slow;
    this.#failed(endpoint, slow ? new Unavailable(error.message, { cause: error }) : error);
  }

  #failed(endpoint: string, error: QuorateError): void {
    this.#errors.add(endpoint, error, this.#deadline.leftMs <= bounds.lastTriesMs);
    this.#untried.delete(endpoint);
    this.#call.renewal?.onError(error);
    if (!mayBeForeign(error)) return;
    this.#rejections.add(endpoint, error);
    if (this.#rejections.isFinal(error)) this.#fail(error);
  }
}

function trafficOf({ isBackground }: { readonly isBackground?: boolean }, bytes: number): Traffic {
  if (isBackground) return traffic.background;
  return bytes > BULK_BYTES ? traffic.bulkCalls : traffic.smallCalls;
}

/**
 * Encodes the request before the first attempt, so that an encoding error is not mistaken for an endpoint
 * failure or an unknown outcome.
 */
function encoded<Request extends Message, Response extends Message>(
  call: UnaryCall<Request, Response>,
): Buffer {
  try {
    return call.method.requestSerialize(call.request);
  } catch (cause) {
    const message = `${callName(call.method.path)}: cannot send the request: ${String(cause)}`;
    throw new InvalidArgument(message, { cause });
  }
}
