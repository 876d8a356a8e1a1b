import { create } from "@bufbuild/protobuf";
import { grpcServiceDefinition } from "@quorate/proto";
import { KV, PutRequestSchema } from "@quorate/proto/etcd";
import { GrpcClient } from "../load/grpc-client.js";
import { keyAt, VALUE } from "../load/scenario.js";
import type { Driver } from "./driver.js";
import { goClient } from "./go-client.js";
import { BARE_CLIENT, nodeProgram } from "./node-program.js";

const kv = grpcServiceDefinition(KV);
const [put, get] = [goClient("put"), goClient("get")];

export const etcdDriver: Driver = {
  prepare: async ({ leader }, keys) => {
    const client = new GrpcClient(leader);
    const write = (_: unknown, i: number) =>
      client.call(kv.put, create(PutRequestSchema, { key: Buffer.from(keyAt(i)), value: VALUE }));
    await Promise.all(Array.from({ length: keys }, write));
    client.close();
  },
  ways: {
    "put-cold": put,
    put,
    "put-paced": put,
    get,
    "get-paced": get,
    "lock-free": goClient("lock-free"),
    "lock-keys": goClient("lock-keys"),
    "lock-keys-held": goClient("lock-keys-held"),
    lock: goClient("lock"),
    list: nodeProgram("etcd", "list", BARE_CLIENT),
    "list-uncached": nodeProgram("etcd", "list-uncached", BARE_CLIENT),
    txn: goClient("txn"),
    "put-fleet": nodeProgram("etcd", "put-fleet", BARE_CLIENT),
    "fan-out": goClient("fan-out"),
    "etcd-put": put,
    "etcd-get": get,
    "lease-grant": nodeProgram("etcd", "lease-grant", BARE_CLIENT),
  },
};
