import type { Written } from "#proto";
import {
  type CampaignResponse,
  Election,
  type LeaderKey,
  type LeaderRequest,
  type LeaderResponse,
  type ProclaimResponse,
  type ResignResponse,
} from "#proto/etcd";
import { valueFromBytes } from "../../../codec/bytes.ts";
import { operationCalls } from "../../../operations/calls.ts";
import type { Operations } from "../../../operations/operations.ts";
import { leaseIdField, leaseIdOf } from "../../../state-machine/index.ts";
import { Outflow } from "../../grpc/outflow.ts";
import { EtcdError, etcdError } from "../errors.ts";
import type { Headers } from "../header.ts";
import { keyFromEtcd, keyToEtcd } from "../keys.ts";
import { toKeyValue } from "../kv/key-value.ts";
import {
  type EtcdStream,
  type StreamHandler,
  type StreamMethod,
  streaming,
  type UnaryMethod,
  unary,
} from "../method.ts";
import { numberOf } from "../numbers.ts";
import { toEtcdError } from "../serving.ts";
import { acquire } from "./acquisition.ts";
import { createdAt, deleteOf, type OwnerQueue, putOf } from "./owner-queue.ts";

const UNKNOWN = 2;

/** Implements etcd's Election service. */
export function electionMethods(
  operations: Operations,
  headers: Headers,
  queue: OwnerQueue,
): (UnaryMethod | StreamMethod)[] {
  return [
    unary(
      Election.method.campaign,
      operationCalls.txn,
      async ({ name, lease, value }, client): Promise<Written<CampaignResponse>> => {
        if (name.length === 0) throw etcdError("emptyKey");
        const request = { name: keyFromEtcd(name), lease: leaseIdOf(lease), value: valueFromBytes(value) };
        const entry = await acquire(operations, queue, { ...request, client });
        const rev = entry.createRevision;
        const key = keyToEtcd(entry.key);
        return {
          $typeName: "v3electionpb.CampaignResponse",
          header: headers.at(entry.revision),
          leader: { $typeName: "v3electionpb.LeaderKey", name, key, rev, lease: leaseIdField(entry.lease) },
        };
      },
    ),
    unary(
      Election.method.proclaim,
      operationCalls.txn,
      async ({ leader, value }, client): Promise<Written<ProclaimResponse>> => {
        const { key, isLed, lease } = leadership(leader);
        // If the request names no lease, keep the entry's current one. Otherwise the entry would never
        // expire.
        const put = { ...putOf(key, valueFromBytes(value), lease), ignoreLease: lease === 0 };
        const { succeeded, revision } = await queue.transact(client, [isLed], [put]);
        if (!succeeded) throw new EtcdError(UNKNOWN, "election: not leader");
        return { $typeName: "v3electionpb.ProclaimResponse", header: headers.at(revision) };
      },
    ),
    unary(
      Election.method.leader,
      operationCalls.list,
      async ({ name }, client): Promise<Written<LeaderResponse>> => {
        if (name.length === 0) throw etcdError("emptyKey");
        const { leader, revision } = await queue.leader(keyFromEtcd(name), client);
        if (leader === undefined) throw new EtcdError(UNKNOWN, "election: no leader");
        return {
          $typeName: "v3electionpb.LeaderResponse",
          header: headers.at(revision),
          kv: toKeyValue(leader),
        };
      },
    ),
    unary(
      Election.method.resign,
      operationCalls.txn,
      async ({ leader }, client): Promise<Written<ResignResponse>> => {
        const { key, isLed } = leadership(leader);
        const { revision } = await queue.transact(client, [isLed], [deleteOf(key)]);
        return { $typeName: "v3electionpb.ResignResponse", header: headers.at(revision) };
      },
    ),
    streaming(
      Election.method.observe,
      operationCalls.list,
      (stream) => new Observation(stream, headers, queue),
    ),
  ];
}

function leadership(leader: LeaderKey | undefined) {
  if (leader === undefined) throw new EtcdError(UNKNOWN, '"leader" field must be provided');
  if (leader.key.length === 0) throw etcdError("emptyKey");
  const key = keyFromEtcd(leader.key);
  return { key, isLed: createdAt(key, numberOf(leader.rev)), lease: leaseIdOf(leader.lease) };
}

/** Streams the current leader and each change of leader. */
class Observation implements StreamHandler<LeaderRequest> {
  readonly #stream: EtcdStream<Written<LeaderResponse>>;
  readonly #headers: Headers;
  readonly #queue: OwnerQueue;
  readonly #outflow: Outflow<Written<LeaderResponse>>;
  #isOver = false;

  constructor(stream: EtcdStream<Written<LeaderResponse>>, headers: Headers, queue: OwnerQueue) {
    this.#stream = stream;
    this.#headers = headers;
    this.#queue = queue;
    this.#outflow = new Outflow(stream, stream.client.limiter.unsentBytes);
  }

  request({ name }: LeaderRequest): void {
    this.#observe(name).catch((thrown: unknown) => {
      if (!this.#isOver) this.#stream.end(toEtcdError(thrown));
    });
  }

  async #observe(name: Uint8Array): Promise<void> {
    if (name.length === 0) throw etcdError("emptyKey");
    const election = keyFromEtcd(name);
    const { client } = this.#stream;
    let sentRevision = 0;
    while (!this.#isOver) {
      const { leader, revision } = await this.#queue.leader(election, client);
      if (leader !== undefined && leader.modRevision !== sentRevision && !this.#isOver) {
        sentRevision = leader.modRevision;
        const header = this.#headers.at(revision);
        const kv = toKeyValue(leader);
        // Read the next leader only after this response is sent.
        await this.#outflow.send({ $typeName: "v3electionpb.LeaderResponse", header, kv }, kv.value.length);
      }
      await this.#queue.changed(election, revision, client);
    }
  }

  /** The stream continues until the client disconnects. */
  finished(): void {}

  closed(): void {
    this.#isOver = true;
    this.#outflow.close();
  }
}
