import type { Message } from "@bufbuild/protobuf";
import type { Client } from "@grpc/grpc-js";
import { type GrpcMethod, grpcServiceDefinition, KVService, LeaseService } from "@quorate/proto";
import { bounds } from "../bounds.js";
import type { ChannelCache } from "../endpoints/channel.js";
import { EndpointErrors } from "../endpoints/endpoint-errors.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { NodeSearch } from "../endpoints/node-search.js";
import { callName } from "../errors/call-name.js";
import { withCallers } from "../errors/callers.js";
import { isAmbiguous, isTransient, retryAfterMsOf } from "../errors/classification.js";
import { duration } from "../errors/duration.js";
import {
  Cancelled,
  Closed,
  InvalidArgument,
  OutcomeUnknown,
  QuorateError,
  TooLarge,
  Unavailable,
} from "../errors/quorate-error.js";
import type { ClientOptions } from "../options/options.js";
import type { CallOptions } from "../process/call-options.js";
import { Deadline } from "../process/deadline.js";
import { pause } from "../process/retry.js";
import {
  converted,
  isMutation,
  type OperationRequest,
  type OperationResponse,
  type OperationRunner,
  operationBytes,
} from "./operation.js";
import { ResponseStream } from "./response-stream.js";
import { presentTrace } from "./trace-context.js";
import { type FailedAttempt, sendUnary, type UnaryAttempt } from "./unary-attempt.js";

const kv = grpcServiceDefinition(KVService);
const lease = grpcServiceDefinition(LeaseService);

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
  /** Overrides how each attempt is sent, for streaming calls. */
  readonly send?: typeof sendUnary<Request, Response>;
}

/** Options of a call that may require a specific history ID. */
export interface BoundCallOptions extends CallOptions {
  readonly history?: string | undefined;
}

/**
 * Makes unary calls, failing over between endpoints. Reads are retried whenever that is safe; mutations only
 * if a server or a failed connection guarantees that they were not applied.
 */
export class UnaryRunner implements OperationRunner {
  readonly sessionId = 0;
  readonly #pool: EndpointPool;
  readonly #channels: ChannelCache;
  readonly #options: ClientOptions;
  readonly #served: (endpoint: string) => void;
  readonly #streams = new Set<{ cancel(error: QuorateError): void }>();
  #closed = false;
  /** The endpoint that responded last, which is tried first. */
  #preferred: string | undefined;

  /** `served` is called with the endpoint that responded. */
  constructor(
    pool: EndpointPool,
    channels: ChannelCache,
    options: ClientOptions,
    served: (endpoint: string) => void,
  ) {
    this.#served = served;
    this.#pool = pool;
    this.#channels = channels;
    this.#options = options;
  }

  close(): void {
    this.#closed = true;
    for (const stream of this.#streams) stream.cancel(new Closed("the client is closed"));
  }

  async run<T>(
    request: OperationRequest,
    convert: (response: OperationResponse) => T,
    options: BoundCallOptions,
  ): Promise<T> {
    return converted(request, await this.#runCase(request, options), convert);
  }

  async #runCase(request: OperationRequest, options: BoundCallOptions): Promise<OperationResponse> {
    const mutation = isMutation(request);
    const bytes = operationBytes(request);
    if (bytes > bounds.operationBytesMax) {
      throw new TooLarge(
        `${request.case}: the request is too large: about ${bytes} bytes (at most ${bounds.operationBytesMax})`,
      );
    }
    switch (request.case) {
      case "get":
        return {
          case: "get",
          value: await this.call({ method: kv.get, request: request.value, mutation }, options),
        };
      case "list":
        return {
          case: "list",
          value: await this.call({ method: kv.list, request: request.value, mutation }, options),
        };
      case "put":
        return {
          case: "put",
          value: await this.call({ method: kv.put, request: request.value, mutation }, options),
        };
      case "delete":
        return {
          case: "delete",
          value: await this.call({ method: kv.delete, request: request.value, mutation }, options),
        };
      case "txn":
        return {
          case: "txn",
          value: await this.call({ method: kv.txn, request: request.value, mutation }, options),
        };
      case "keepAlive":
        return {
          case: "keepAlive",
          value: await this.call({ method: lease.keepAlive, request: request.value, mutation }, options),
        };
      case "grant":
        return {
          case: "grant",
          value: await this.call({ method: lease.grant, request: request.value, mutation }, options),
        };
      case "revoke":
        return {
          case: "revoke",
          value: await this.call({ method: lease.revoke, request: request.value, mutation }, options),
        };
      case "timeToLive":
        return {
          case: "timeToLive",
          value: await this.call({ method: lease.timeToLive, request: request.value, mutation }, options),
        };
    }
  }

  /** Makes one call, at `endpoint` or at any available node. Rejects with a QuorateError. */
  async call<Request extends Message, Response extends Message>(
    call: UnaryCall<Request, Response>,
    options: BoundCallOptions,
    endpoint?: string,
  ): Promise<Response> {
    const bytes = encoded(call);
    const timeoutMs = options.timeoutMs ?? this.#options.requestTimeoutMs;
    const deadline = new Deadline(timeoutMs);
    try {
      return await this.#callUntil(deadline, { ...call, bytes }, { ...options, timeoutMs }, endpoint);
    } catch (error) {
      throw withCallers(error);
    } finally {
      deadline.cancel();
    }
  }

  /**
   * Makes a server-streaming read. It is retried only until the first response arrives. The timeout applies
   * to each response.
   */
  async *stream<Request extends Message, Response extends Message>(
    call: Pick<UnaryCall<Request, Response>, "method" | "request">,
    options: CallOptions,
  ): AsyncGenerator<Response> {
    let stream: ResponseStream<Request, Response> | undefined;
    const drop = (): void => {
      if (stream !== undefined) this.#streams.delete(stream);
      stream?.cancel();
    };
    const send: typeof sendUnary<Request, Response> = (channel, endpoint, request) => {
      drop();
      stream = new ResponseStream(channel, endpoint, request);
      this.#streams.add(stream);
      return stream.first(request.timeoutMs);
    };
    try {
      let response: Response | undefined = await this.call({ ...call, mutation: false, send }, options);
      while (response !== undefined) {
        yield response;
        response = await stream?.next(options.timeoutMs ?? this.#options.requestTimeoutMs);
      }
    } finally {
      drop();
    }
  }

  async #callUntil<Request extends Message, Response extends Message>(
    deadline: Deadline,
    call: EncodedCall<Request, Response>,
    options: BoundCallOptions & { readonly timeoutMs: number },
    endpoint: string | undefined,
  ): Promise<Response> {
    const { history } = this.#pool;
    const name = callName(call.method.path);
    const gaveUpMessage = `${name}: gave up after ${duration(options.timeoutMs)}`;
    const endpointErrors = new EndpointErrors();
    const search = new NodeSearch(this.#pool, this.#options.backoff, endpoint);
    let hurried = false;
    return search.find<Response>({
      ended: () => {
        this.#checkOpen(name, options.signal);
        if (deadline.passed) throw endpointErrors.gaveUp(gaveUpMessage);
        return undefined;
      },
      order: () => ({ preferred: this.#preferred, every: hurried }),
      tryEndpoint: async (candidate, { left }) => {
        const remainingMs = deadline.leftMs;
        // A mutation is never timed out early to try another node, since that would make its outcome unknown.
        const shareMs =
          call.mutation || call.expensive === true
            ? remainingMs
            : Math.max(bounds.unaryAttemptMs, remainingMs / left);
        const timeoutMs = Math.min(remainingMs, shareMs);
        const named = call.unbound === true ? "" : history.named(options.history);
        const attempt = await this.#attempt(call, candidate, { ...options, timeoutMs, hurried }, named);
        let error: QuorateError;
        if (attempt.kind === "answered") {
          const mismatch =
            call.unbound === true ? undefined : history.mismatch(attempt.history, named, candidate);
          if (mismatch === undefined) {
            this.#preferred = candidate;
            this.#served(candidate);
            return attempt.response;
          }
          if (call.mutation) throw unknownHistoryError(name, mismatch);
          error = mismatch;
        } else {
          // If this attempt had all the remaining time, report its timeout, unless an earlier attempt gave a
          // more informative error.
          const passable = timeoutMs < remainingMs || endpointErrors.mostInformative !== undefined;
          error = this.#retryable(call, attempt, passable);
        }
        endpointErrors.add(candidate, error, deadline.leftMs <= bounds.lastTriesMs);
        if (error.code === "HISTORY_CHANGED" && search.isRefusedEverywhere(candidate, error)) throw error;
        return undefined;
      },
      pause: async (ms) => {
        if (deadline.passed) throw endpointErrors.gaveUp(gaveUpMessage);
        const waitMs = retryAfterMsOf(endpointErrors.mostInformative) + ms;
        // Shorten a backoff that would pass the deadline, so that a node that recovers in time is still
        // tried.
        hurried = waitMs >= deadline.leftMs;
        await pause(hurried ? Math.max(deadline.leftMs / 2, bounds.lastTriesMs) : waitMs);
      },
    });
  }

  #checkOpen(name: string, signal: AbortSignal | undefined): void {
    if (this.#closed) throw new Closed("the client is closed");
    if (signal?.aborted) throw new Cancelled(`${name}: aborted`, { cause: signal.reason });
  }

  /**
   * Returns the attempt's error if the call can be retried, and throws otherwise. `passable` is true if a
   * timeout fails only this attempt rather than the whole call.
   */
  #retryable<Request extends Message, Response extends Message>(
    call: EncodedCall<Request, Response>,
    attempt: FailedAttempt,
    passable: boolean,
  ): QuorateError {
    const { error, fromServer } = attempt.failure;
    if (call.mutation && attempt.sent && (!fromServer || isAmbiguous(error))) {
      throw new OutcomeUnknown(
        `${callName(call.method.path)}: the request was sent, but its outcome is unknown: ${error.message}`,
        { cause: error },
      );
    }
    const slow = error.code === "DEADLINE_EXCEEDED" && passable;
    if (!isTransient(error) && !slow && error.code !== "HISTORY_CHANGED") throw error;
    return slow ? new Unavailable(error.message, { cause: error }) : error;
  }

  async #attempt<Request extends Message, Response extends Message>(
    { method, request, bytes, sessionSecret, send = sendUnary }: EncodedCall<Request, Response>,
    endpoint: string,
    { timeoutMs, signal, hurried }: CallOptions & { readonly timeoutMs: number; readonly hurried: boolean },
    history: string,
  ): Promise<UnaryAttempt<Response>> {
    let channel: Client;
    try {
      channel = await this.#channels.connected(endpoint, Math.min(bounds.dialTimeoutMs, timeoutMs), hurried);
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      this.#pool.failed(endpoint, performance.now());
      return { kind: "failed", sent: false, failure: { error, fromServer: false } };
    }
    // Closed or aborted while connecting: nothing was sent, and nothing will be.
    if (this.#closed) throw new Closed("the client is closed");
    if (signal?.aborted) {
      const error = new Cancelled(`${callName(method.path)}: aborted`, { cause: signal.reason });
      return { kind: "failed", sent: false, failure: { error, fromServer: false } };
    }
    const attempt = await send(channel, endpoint, {
      method,
      request,
      bytes,
      timeoutMs,
      signal,
      history,
      sessionSecret,
      trace: presentTrace(),
    });
    if (attempt.kind === "answered" || attempt.failure.fromServer) this.#pool.succeeded(endpoint);
    else if (!signal?.aborted) this.#pool.failed(endpoint, performance.now());
    if (attempt.kind === "failed" && this.#pool.needsRedial(endpoint, attempt.failure.error)) {
      this.#channels.retire(endpoint, channel);
    }
    return attempt;
  }
}

type EncodedCall<Request extends Message, Response extends Message> = UnaryCall<Request, Response> & {
  readonly bytes: Buffer;
};

/**
 * The error for a mutation applied by a node that reports no history ID, and so may belong to a different
 * cluster.
 */
function unknownHistoryError(name: string, cause: QuorateError): OutcomeUnknown {
  return new OutcomeUnknown(
    `${name}: the request may have been applied before the history ID changed: ${cause.message}`,
    {
      cause,
    },
  );
}

/**
 * Encodes the request before the first attempt, so that an encoding error is not mistaken for an endpoint
 * failure or an unknown outcome.
 */
function encoded<Request extends Message, Response extends Message>({
  method,
  request,
}: UnaryCall<Request, Response>): Buffer {
  try {
    return method.requestSerialize(request);
  } catch (cause) {
    throw new InvalidArgument(`${callName(method.path)}: cannot send the request: ${String(cause)}`, {
      cause,
    });
  }
}
