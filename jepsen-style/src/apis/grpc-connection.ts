import { setTimeout as sleep } from "node:timers/promises";
import { create, type DescMessage, type MessageInitShape, type MessageShape } from "@bufbuild/protobuf";
import {
  Client,
  connectivityState,
  credentials,
  Metadata,
  type ServiceError,
  type StatusObject,
  status,
} from "@grpc/grpc-js";
import { hostOf } from "#common/address";
import { expectedServer } from "#proto";
import { etcdCodecOf } from "#proto/etcd";
import type { ConnectOptions } from "#sdk";
import type { Api } from "./api.ts";
import { EtcdError } from "./call-error.ts";
import { countDown, type Limits } from "./limits.ts";

/** Interval between checks for a connected node, in milliseconds. */
const CONNECT_POLL_MS = 20;

const CHANNEL_OPTIONS = {
  // Each client has its own connections, as separate programs would.
  "grpc.use_local_subchannel_pool": 1,
  // Only a workload knows which requests are safe to send twice.
  "grpc.enable_retries": 0,
  // Reconnect quickly, so that a restarted node is in use again before the next fault.
  "grpc.initial_reconnect_backoff_ms": 100,
  "grpc.max_reconnect_backoff_ms": 500,
};

/** A method of a generated service. */
interface Method<Input extends DescMessage, Output extends DescMessage> {
  readonly name: string;
  readonly parent: { readonly typeName: string };
  readonly input: Input;
  readonly output: Output;
}

/** The certificates and the token of a client. */
export type GrpcCredentials = Pick<ConnectOptions, "tls" | "token">;

/**
 * Calls the native API, or the etcd v3 API of any store, without retries. Calls go to one node until that
 * node is unavailable or misses a deadline, and then to the next. They reject with {@link EtcdError}.
 */
export class GrpcConnection {
  #nodes: readonly Client[];
  readonly #metadata = new Metadata();
  #isClosed = false;

  /** `api` determines only how the token is sent. */
  constructor(endpoints: readonly string[], { tls, token }: GrpcCredentials, api: Api = "etcd") {
    this.#nodes = endpoints.map((endpoint) => clientOf(endpoint, tls));
    if (typeof token !== "string" || token === "") return;
    if (api === "etcd") this.#metadata.set("token", token);
    else this.#metadata.set("authorization", `Bearer ${token}`);
  }

  /** Makes a unary call. Unless it `waits` for a connection, its error says why there is none. */
  async call<Input extends DescMessage, Output extends DescMessage>(
    method: Method<Input, Output>,
    request: MessageInitShape<Input>,
    limits: Limits,
    waits = true,
  ): Promise<MessageShape<Output>> {
    const left = countDown(limits);
    const node = (waits ? undefined : this.#nodes[0]) ?? (await this.#connected(limits));
    return await new Promise((resolve, reject) => {
      const cancel = (): void => call.cancel();
      const call = node.makeUnaryRequest(
        ...wireOf(method),
        create(method.input, request),
        this.#metadata,
        { deadline: Date.now() + left().timeoutMs },
        (error, response) => {
          limits.signal?.removeEventListener("abort", cancel);
          if (error !== null) reject(this.#failed(node, error));
          else if (response === undefined) reject(new EtcdError(status.INTERNAL, "no response"));
          else resolve(response);
        },
      );
      limits.signal?.addEventListener("abort", cancel);
    });
  }

  /** Sends one request on a new stream and yields the responses, until the caller stops or the call fails. */
  async *stream<Input extends DescMessage, Output extends DescMessage>(
    method: Method<Input, Output>,
    request: MessageInitShape<Input>,
    limits: Limits,
  ): AsyncGenerator<MessageShape<Output>, never, undefined> {
    const left = countDown(limits);
    const node = await this.#connected(limits);
    const deadline = Date.now() + left().timeoutMs;
    const stream = node.makeBidiStreamRequest(...wireOf(method), this.#metadata, { deadline });
    const cancel = (): void => stream.cancel();
    limits.signal?.addEventListener("abort", cancel);
    // Cancelling emits an error after the iteration has ended.
    stream.on("error", () => undefined);
    stream.write(create(method.input, request));
    try {
      for await (const response of stream) yield response;
    } catch (error) {
      throw isServiceError(error) ? this.#failed(node, error) : error;
    } finally {
      limits.signal?.removeEventListener("abort", cancel);
      cancel();
    }
    throw new EtcdError(status.UNAVAILABLE, "the server ended the stream");
  }

  /** Sends further calls to the next node. */
  rotate(): void {
    this.#nodes = [...this.#nodes.slice(1), ...this.#nodes.slice(0, 1)];
  }

  /** Closes the connections. Later calls fail. */
  close(): void {
    this.#isClosed = true;
    for (const node of this.#nodes) node.close();
  }

  /** Waits for a connection before sending, so that a request to a dead node is known not to be applied. */
  async #connected({ timeoutMs, signal }: Limits): Promise<Client> {
    const deadline = performance.now() + timeoutMs;
    while (!this.#isClosed && signal?.aborted !== true && performance.now() < deadline) {
      const states = this.#nodes.map((node) => node.getChannel().getConnectivityState(true));
      const node = this.#nodes[states.indexOf(connectivityState.READY)];
      if (node !== undefined) return node;
      await sleep(CONNECT_POLL_MS);
    }
    if (signal?.aborted) throw new EtcdError(status.CANCELLED, "cancelled before it was sent", false);
    throw new EtcdError(status.UNAVAILABLE, "no node is connected", false);
  }

  #failed(node: Client, { code, details }: StatusObject): EtcdError {
    if (code === status.UNAVAILABLE || code === status.DEADLINE_EXCEEDED) {
      this.#nodes = [...this.#nodes.filter((other) => other !== node), node];
    }
    return new EtcdError(code, details);
  }
}

function wireOf<Input extends DescMessage, Output extends DescMessage>(method: Method<Input, Output>) {
  const path = `/${method.parent.typeName}/${method.name}`;
  return [path, etcdCodecOf(method.input).encode, etcdCodecOf(method.output).decode] as const;
}

function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && "code" in error && "details" in error;
}

function clientOf(endpoint: string, tls: GrpcCredentials["tls"]): Client {
  if (tls === undefined || tls === false)
    return new Client(endpoint, credentials.createInsecure(), CHANNEL_OPTIONS);
  const pem = (text: string | Uint8Array | undefined) => (text === undefined ? null : Buffer.from(text));
  const { ca, key, cert, serverName } = tls === true ? {} : tls;
  const { verify, options } = expectedServer(serverName ?? hostOf(endpoint));
  const secured = credentials.createSsl(pem(ca), pem(key), pem(cert), verify);
  return new Client(endpoint, secured, { ...CHANNEL_OPTIONS, ...options });
}
