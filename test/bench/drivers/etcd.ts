import { create } from "@bufbuild/protobuf";
import { grpcServiceDefinition } from "@quorate/proto";
import {
  KV,
  Lease,
  LeaseGrantRequestSchema,
  PutRequestSchema,
  RangeRequestSchema,
  TxnRequestSchema,
} from "@quorate/proto/etcd";
import { changing } from "../load/changes.js";
import { GrpcClient } from "../load/grpc-client.js";
import { LEASE_TTL_SECONDS } from "../load/plain-grpc.js";
import { DIRECTORY, KEYS, keyAt, VALUE } from "../load/scenario.js";
import type { Driver } from "./driver.js";
import { h2load } from "./h2load.js";
import { nodeProgram } from "./node-program.js";

const kv = grpcServiceDefinition(KV);
const leases = grpcServiceDefinition(Lease);
const keyBytes = (index: number): Uint8Array => Buffer.from(keyAt(index));
const key = keyBytes(0);
const putOf = (index: number) => ({
  request: { case: "requestPut", value: { key: keyBytes(index), value: VALUE } } as const,
});
/** End of a range that holds only the key it starts with; as long as any value. */
const behindKey = Buffer.concat([keyBytes(1), Buffer.alloc(VALUE.length - key.length)]);
/** Calls of etcd's API, for each system that speaks it. */
export const etcdPut = h2load(kv.put, create(PutRequestSchema, { key, value: VALUE }));
export const etcdGet = h2load(kv.range, create(RangeRequestSchema, { key }));
export const etcdFanOut = nodeProgram("etcd", "grpc-js");
const list = h2load(
  kv.range,
  create(RangeRequestSchema, { key: Buffer.from(`${DIRECTORY}/`), rangeEnd: Buffer.from(`${DIRECTORY}0`) }),
);
const change = create(PutRequestSchema, { key: keyBytes(1), value: VALUE });

export const etcdDriver: Driver = {
  prepare: async ({ leader }) => {
    const client = new GrpcClient(leader);
    const write = (_: unknown, i: number) =>
      client.call(kv.put, create(PutRequestSchema, { key: keyBytes(i), value: VALUE }));
    await Promise.all(Array.from({ length: KEYS }, write));
    client.close();
  },
  ways: {
    put: etcdPut,
    "put-fresh": nodeProgram("etcd", "HTTP/2 frames written by Node, since h2load sends one key only"),
    "put-unary": etcdPut,
    "put-fleet": etcdPut,
    get: etcdGet,
    "get-fleet": etcdGet,
    "get-local": h2load(kv.range, create(RangeRequestSchema, { key, serializable: true })),
    // The same bytes decode as a range of one key and as a put whose value is the range's end.
    mixed: h2load(
      kv.put,
      create(PutRequestSchema, { key: keyBytes(1), value: behindKey }),
      Array.from({ length: 9 }, () => kv.range.path),
    ),
    swap: h2load(
      kv.txn,
      create(TxnRequestSchema, {
        compare: [{ target: 3, key, targetUnion: { case: "value", value: VALUE } }],
        success: [putOf(0)],
      }),
    ),
    "swap-contended": nodeProgram("etcd", "grpc-js"),
    list,
    "list-changing": { ...list, beside: changing((client) => client.call(kv.put, change)) },
    txn: h2load(
      kv.txn,
      create(TxnRequestSchema, { success: Array.from({ length: 10 }, (_, i) => putOf(i)) }),
    ),
    "fan-out": etcdFanOut,
    lock: nodeProgram("etcd", "grpc-js and its lock service, a lease each"),
    "keep-alive": nodeProgram("etcd", "grpc-js, a message each"),
    "lease-grant": h2load(
      leases.leaseGrant,
      create(LeaseGrantRequestSchema, { TTL: BigInt(LEASE_TTL_SECONDS) }),
    ),
    "etcd-put": etcdPut,
    "etcd-get": etcdGet,
    "etcd-put-fleet": etcdPut,
    "etcd-get-fleet": etcdGet,
    "etcd-fan-out": etcdFanOut,
  },
};
