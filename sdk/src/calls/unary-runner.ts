import type { Message } from "@bufbuild/protobuf";
import { type GrpcMethod, grpcServiceDefinition, KVService, LeaseService } from "#proto";
import { bounds } from "../bounds.ts";
import type { Connections } from "../connection/connections.ts";
import { traffic } from "../connection/traffic.ts";
import type { EndpointOrder } from "../endpoints/endpoint-pool.ts";
import { withCallers } from "../errors/callers.ts";
import { Closed, type QuorateError } from "../errors/quorate-error.ts";
import type { ClientOptions } from "../options/options.ts";
import type { CallOptions } from "../process/call-options.ts";
import { type AttemptParts, type BoundCallOptions, CallAttempts, type UnaryCall } from "./call-attempts.ts";
import { runNoted } from "./noted-write.ts";
import {
  checkedBytes,
  converted,
  isMutation,
  isPage,
  isSerializable,
  type OperationRequest,
  type OperationResponse,
  type OperationRunner,
} from "./operation.ts";
import { ResponseStream } from "./response-stream.ts";
import type { sendUnary } from "./unary-attempt.ts";

export type { UnaryCall };

/** Makes unary calls to whichever node serves them. */
export interface UnaryCalls {
  call<Request extends Message, Response extends Message>(
    call: UnaryCall<Request, Response>,
    options: BoundCallOptions,
  ): Promise<Response>;
}

const kv = grpcServiceDefinition(KVService);
const lease = grpcServiceDefinition(LeaseService);

/**
 * Makes unary calls, failing over between endpoints. Reads are retried whenever that is safe; mutations only
 * if a server or a failed connection guarantees that they were not applied.
 */
export class UnaryRunner implements OperationRunner {
  readonly sessionId = 0;
  readonly #parts: AttemptParts;
  readonly #options: ClientOptions;
  readonly #streams = new Set<{ cancel(error: QuorateError): void }>();
  #closed = false;
  /** The endpoint that responded last. */
  #preferred: string | undefined;

  /** `served` is called with the endpoint that responded. */
  constructor(connections: Connections, options: ClientOptions, served: (endpoint: string) => void) {
    this.#parts = {
      connections,
      backoff: options.backoff,
      isClosed: () => this.#closed,
      order: () => this.#order(),
      served: (endpoint) => {
        this.#preferred = endpoint;
        served(endpoint);
      },
    };
    this.#options = options;
  }

  /** If every node is distant, the leader saves the round trip in which a follower forwards a write. */
  #order(): EndpointOrder {
    const { leader, proximity } = this.#parts.connections.pool;
    const isWorthwhile = proximity.isNear(leader) && (proximity.roundTripMs(leader) ?? 0) > bounds.nearMs;
    return {
      first: isWorthwhile && this.#options.followLeader ? leader : undefined,
      preferred: this.#preferred,
    };
  }

  /** Rejects new calls, and ends the streaming ones. The others end with the client's connections. */
  close(): void {
    this.#closed = true;
    for (const stream of this.#streams) stream.cancel(new Closed("the client is closed"));
  }

  run<T>(
    request: OperationRequest,
    convert: (response: OperationResponse) => T,
    options: BoundCallOptions,
  ): Promise<T> {
    const { watchStarts } = this.#parts.connections;
    if (!watchStarts.isPending) return this.#send(request, convert, options);
    return runNoted(watchStarts, { run: this.#send.bind(this) }, request, convert, options);
  }

  async #send<T>(
    request: OperationRequest,
    convert: (response: OperationResponse) => T,
    options: BoundCallOptions,
  ): Promise<T> {
    return converted(request, await this.#runCase(request, options), convert);
  }

  async #runCase(request: OperationRequest, options: BoundCallOptions): Promise<OperationResponse> {
    checkedBytes(request);
    const traits = {
      mutation: isMutation(request),
      needsQuorum: !isSerializable(request),
      isPage: isPage(request, options),
      traffic: request.case === "list" ? traffic.bulkCalls : undefined,
    };
    const send = <Request extends Message, Response extends Message>(
      method: GrpcMethod<Request, Response>,
      message: Request,
    ): Promise<Response> => this.call({ method, request: message, ...traits }, options);
    switch (request.case) {
      case "get":
        return { case: "get", value: await send(kv.get, request.value) };
      case "list":
        return { case: "list", value: await send(kv.list, request.value) };
      case "put":
        return { case: "put", value: await send(kv.put, request.value) };
      case "delete":
        return { case: "delete", value: await send(kv.delete, request.value) };
      case "txn":
        return { case: "txn", value: await send(kv.txn, request.value) };
      case "keepAlive":
        return { case: "keepAlive", value: await send(lease.keepAlive, request.value) };
      case "grant":
        return { case: "grant", value: await send(lease.grant, request.value) };
      case "revoke":
        return { case: "revoke", value: await send(lease.revoke, request.value) };
      case "timeToLive":
        return { case: "timeToLive", value: await send(lease.timeToLive, request.value) };
    }
  }

  /** Makes one call, at `endpoint` or at any available node. Rejects with a QuorateError. */
  async call<Request extends Message, Response extends Message>(
    call: UnaryCall<Request, Response>,
    options: BoundCallOptions,
    endpoint?: string,
  ): Promise<Response> {
    try {
      const timeoutMs = options.timeoutMs ?? this.#options.requestTimeoutMs;
      return await new CallAttempts(this.#parts, call, { ...options, timeoutMs }, endpoint).run();
    } catch (error) {
      throw withCallers(error);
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
    const send: typeof sendUnary<Request, Response> = (connection, request) => {
      drop();
      stream = new ResponseStream(connection, request);
      this.#streams.add(stream);
      return stream.first(request.timeoutMs);
    };
    try {
      let response: Response | undefined = await this.call(
        { ...call, mutation: false, send, traffic: traffic.bulkCalls },
        options,
      );
      while (response !== undefined) {
        yield response;
        response = await stream?.next(options.timeoutMs ?? this.#options.requestTimeoutMs);
      }
    } finally {
      drop();
    }
  }
}
