import {
  create,
  type DescMessage,
  type Message,
  type MessageInitShape,
  type MessageShape,
} from "@bufbuild/protobuf";
import { type ClientDuplexStream, Metadata } from "@grpc/grpc-js";
import type { GrpcMethod } from "#proto";
import {
  Auth,
  Election,
  etcdServiceDefinition,
  KV,
  Lease,
  type LeaseKeepAliveResponse,
  Lock,
  Maintenance,
  RangeRequestSchema,
  type RangeResponse,
  type RangeStreamResponse,
  type SnapshotResponse,
  Watch,
  type WatchRequest,
  WatchRequestSchema,
  type WatchResponse,
} from "#proto/etcd";
import { GrpcClient } from "../bench/load/grpc-client.ts";

const services = {
  ...etcdServiceDefinition(KV),
  ...etcdServiceDefinition(Lease),
  ...etcdServiceDefinition(Auth),
  ...etcdServiceDefinition(Lock),
  ...etcdServiceDefinition(Election),
  ...etcdServiceDefinition(Maintenance),
};
const { watch } = etcdServiceDefinition(Watch);

const methods = {
  ...KV.method,
  ...Lease.method,
  ...Auth.method,
  ...Lock.method,
  ...Election.method,
  ...Maintenance.method,
};
type Methods = typeof methods;
/** The name of a unary call. */
export type UnaryName = {
  [Name in keyof Methods]: Methods[Name]["methodKind"] extends "unary" ? Name : never;
}[keyof Methods];

/** An etcd API client without retries. Works with both etcd and Quorate. */
export class EtcdClient {
  readonly #client: GrpcClient;
  readonly #metadata = new Metadata();

  constructor(endpoint: string | GrpcClient) {
    this.#client = typeof endpoint === "string" ? new GrpcClient(endpoint) : endpoint;
  }

  /** A client on the same connection that sends these tokens with its calls. */
  withToken(...tokens: readonly string[]): EtcdClient {
    const client = new EtcdClient(this.#client);
    for (const token of tokens) client.#metadata.add("token", token);
    return client;
  }

  /**
   * Returns a client that shares this connection and requires a leader for its calls, like clientv3's
   * `WithRequireLeader`.
   */
  requiringLeader(): EtcdClient {
    const client = new EtcdClient(this.#client);
    client.#metadata.add("hasleader", "true");
    return client;
  }

  /** Calls RangeStream and returns all chunks. */
  async rangeStream(request: MessageInitShape<typeof RangeRequestSchema>): Promise<RangeResponse[]> {
    const stream = this.#client.stream(services.rangeStream, this.#metadata);
    stream.end(create(RangeRequestSchema, request));
    const chunks: RangeResponse[] = [];
    for await (const { rangeResponse } of stream as AsyncIterable<RangeStreamResponse>) {
      if (rangeResponse !== undefined) chunks.push(rangeResponse);
    }
    return chunks;
  }

  /** Makes a unary call. Rejects with a ServiceError. */
  async call<Name extends UnaryName>(
    name: Name,
    request: MessageInitShape<Methods[Name]["input"]>,
    timeoutMs = 30_000,
  ): Promise<MessageShape<Methods[Name]["output"]>> {
    const { input } = methods[name] as {
      readonly input: DescMessage;
    };
    const method = services[name] as unknown as GrpcMethod<Message, MessageShape<Methods[Name]["output"]>>;
    return await this.#client.call(method, create(input, request as never), timeoutMs, this.#metadata);
  }

  /** Renews a lease once. Resolves to its TTL in seconds. */
  async keepAlive(id: bigint): Promise<number> {
    const stream = this.#client.stream(services.leaseKeepAlive, this.#metadata);
    stream.write({ $typeName: "etcdserverpb.LeaseKeepAliveRequest", ID: id });
    try {
      for await (const answer of stream as AsyncIterable<LeaseKeepAliveResponse>) return Number(answer.TTL);
      throw new Error("the stream ended without an answer");
    } finally {
      stream.cancel();
    }
  }

  /** Downloads the backup that `etcdctl snapshot save` would write. */
  async snapshot(): Promise<Buffer> {
    const stream = this.#client.stream(services.snapshot, this.#metadata);
    stream.end({ $typeName: "etcdserverpb.SnapshotRequest" });
    const blobs: Uint8Array[] = [];
    for await (const { blob } of stream as AsyncIterable<SnapshotResponse>) blobs.push(blob);
    return Buffer.concat(blobs);
  }

  watch(): WatchCall {
    return new WatchCall(this.#client.stream(watch, this.#metadata));
  }

  close(): void {
    this.#client.close();
  }
}

type Stream = ClientDuplexStream<WatchRequest, WatchResponse>;

/** A Watch stream, which can carry several watches. */
export class WatchCall {
  readonly answers: WatchResponse[] = [];
  readonly #stream: Stream;
  readonly #waiting = new Set<() => void>();
  #error: Error | undefined;

  constructor(stream: Stream) {
    this.#stream = stream;
    stream.on("data", (answer: WatchResponse) => {
      this.answers.push(answer);
      for (const look of this.#waiting) look();
    });
    stream.on("error", (error: Error) => {
      this.#error = error;
      for (const look of this.#waiting) look();
    });
  }

  send(requestUnion: MessageInitShape<typeof WatchRequestSchema>["requestUnion"]): void {
    this.#stream.write(create(WatchRequestSchema, { requestUnion } as never));
  }

  /** Resolves with the responses so far, once they satisfy `isEnough`. */
  async until(isEnough: (answers: readonly WatchResponse[]) => boolean): Promise<readonly WatchResponse[]> {
    await new Promise<void>((resolve, reject) => {
      const look = (): void => {
        if (isEnough(this.answers)) resolve();
        else if (this.#error !== undefined) reject(this.#error);
        else return;
        this.#waiting.delete(look);
      };
      this.#waiting.add(look);
      look();
    });
    return this.answers;
  }

  end(): void {
    this.#stream.cancel();
  }
}
