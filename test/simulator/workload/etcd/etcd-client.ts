import {
  create,
  type DescMessage,
  type DescMethod,
  type DescMethodBiDiStreaming,
  type DescMethodServerStreaming,
  type DescMethodUnary,
  type MessageInitShape,
  type MessageShape,
  toBinary,
} from "@bufbuild/protobuf";
import { Client, credentials, Metadata, type ServiceError } from "@grpc/grpc-js";
import { etcdCodecOf, type KeyValue, type ResponseHeader } from "#proto/etcd";
import { etcdAddress } from "../../cluster/simulated-node.ts";
import type { EntrySeen } from "../../observation.ts";
import type { Random } from "../../world/random.ts";
import type { ClientContext } from "../client.ts";
import { toQuorateError } from "./etcd-errors.ts";

const channelOptions = {
  "grpc.keepalive_time_ms": 2_000,
  "grpc.keepalive_timeout_ms": 2_000,
  "grpc.initial_reconnect_backoff_ms": 100,
  "grpc.max_reconnect_backoff_ms": 1_000,
};

/**
 * Call deadlines in milliseconds. The short ones often expire while the server is still processing the call.
 */
const deadlinesMs = [5, 50, 500, 1_000, 1_000, 1_000, 2_000, 2_000, 2_000, 2_000];
/** Chance that the client cancels a call instead of giving it a deadline. */
const CANCELS_CHANCE = 0.3;
/** Probability of switching nodes after a successful call, and after a failed one. */
const MOVES_CHANCE = 0.1;
const FAILS_OVER_CHANCE = 0.6;
/** Chance that a call asks to fail at once on a node without a leader (`WithRequireLeader`). */
const REQUIRES_LEADER_CHANCE = 0.3;

/** The client side of a streaming call. */
export interface EtcdStream<Input extends DescMessage> {
  send(request: MessageInitShape<Input>): void;
  /** Cancels the stream. No further responses are delivered. */
  cancel(): void;
  /** Resolves when the stream has ended, for whatever reason. */
  readonly ended: Promise<void>;
}

/** A client of etcd's gRPC API that moves between nodes, sets deadlines and cancels calls. */
export class EtcdClient {
  readonly #channels: readonly Client[];
  readonly #random: Random;
  #channel: Client;

  constructor({ endpoints, random }: Pick<ClientContext, "endpoints" | "random">) {
    this.#random = random;
    this.#channels = endpoints.map(
      (endpoint) =>
        new Client(etcdAddress(endpoint.split(":")[0] ?? ""), credentials.createInsecure(), channelOptions),
    );
    this.#channel = random.pick(this.#channels);
  }

  /** Makes a unary call, and abandons it after `withinMs`. Rejects with a `QuorateError`. */
  call<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
    withinMs = this.#random.pick(deadlinesMs),
  ): Promise<MessageShape<Output>> {
    const cancels = this.#random.chance(CANCELS_CHANCE);
    return new Promise((resolve, reject) => {
      const call = this.#channel.makeUnaryRequest(
        pathOf(method),
        serializerOf(method.input),
        etcdCodecOf(method.output).decode,
        create(method.input, request),
        this.#metadata(),
        cancels ? {} : { deadline: Date.now() + withinMs },
        (error: ServiceError | null, response?: MessageShape<Output>) => {
          clearTimeout(timer);
          if (this.#random.chance(error === null ? MOVES_CHANCE : FAILS_OVER_CHANCE)) this.#move();
          if (error !== null) reject(toQuorateError(error));
          else if (response === undefined) reject(new Error(`${method.name} succeeded without a response`));
          else resolve(response);
        },
      );
      const timer = cancels ? setTimeout(() => call.cancel(), withinMs) : undefined;
    });
  }

  /** Opens a stream on the current node. Later calls go to the next node. */
  stream<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodBiDiStreaming<Input, Output> | DescMethodServerStreaming<Input, Output>,
    receive: (response: MessageShape<Output>) => void,
  ): EtcdStream<Input> {
    const { decode } = etcdCodecOf(method.output);
    const serialize = serializerOf(method.input);
    const call = this.#channel.makeBidiStreamRequest(pathOf(method), serialize, decode, this.#metadata());
    this.#move();
    call.on("data", receive);
    call.on("error", () => undefined);
    return {
      send: (request) => void call.write(create(method.input, request)),
      cancel: () => {
        call.off("data", receive);
        call.cancel();
      },
      ended: new Promise((resolve) => call.on("status", () => resolve())),
    };
  }

  close(): void {
    for (const channel of this.#channels) channel.close();
  }

  #move(): void {
    const next = (this.#channels.indexOf(this.#channel) + 1) % this.#channels.length;
    this.#channel = this.#channels[next] ?? this.#channel;
  }

  #metadata(): Metadata {
    const metadata = new Metadata();
    if (this.#random.chance(REQUIRES_LEADER_CHANCE)) metadata.set("hasleader", "true");
    return metadata;
  }
}

function pathOf({ parent, name }: DescMethod): string {
  return `/${parent.typeName}/${name}`;
}

function serializerOf<Input extends DescMessage>(input: Input): (request: MessageShape<Input>) => Buffer {
  return (request) => Buffer.from(toBinary(input, request));
}

export function bytesOf(text: string): Uint8Array {
  return Buffer.from(text, "latin1");
}

export function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("latin1");
}

/** Returns the key range of everything under `path`. */
export function prefixOf(path: string): { readonly key: Uint8Array; readonly rangeEnd: Uint8Array } {
  return { key: bytesOf(`${path}/`), rangeEnd: bytesOf(`${path}0`) };
}

export function revisionOf({ header }: { readonly header?: ResponseHeader | undefined }): number {
  return Number(header?.revision ?? 0n);
}

export function entryOf({ key, value, createRevision, modRevision, version, lease }: KeyValue): EntrySeen {
  return {
    path: textOf(key),
    value,
    createRevision: Number(createRevision),
    modRevision: Number(modRevision),
    version: Number(version),
    lease: Number(lease),
  };
}
