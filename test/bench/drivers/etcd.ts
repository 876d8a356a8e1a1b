import { create } from "@bufbuild/protobuf";
import { grpcServiceDefinition } from "#proto";
import { KV, PutRequestSchema } from "#proto/etcd";
import { forEach } from "../load/loop.ts";
import { keyAt, STREAMS_MAX, VALUE } from "../load/scenario.ts";
import { UnaryConnection } from "../load/unary-connection.ts";
import type { Driver } from "./driver.ts";
import { goClient } from "./go-client.ts";
import { BARE_CLIENT, nodeProgram } from "./node-program.ts";

const kv = grpcServiceDefinition(KV);
const [put, get] = [goClient("put"), goClient("get")];

export const etcdDriver: Driver = {
  prepare: async ({ leader, access }, keys) => {
    const connection = new UnaryConnection(leader, kv.put.path, access);
    const names = Array.from({ length: keys }, (_, i) => keyAt(i));
    await forEach(names, STREAMS_MAX, async (name) => {
      const request = create(PutRequestSchema, { key: Buffer.from(name), value: VALUE });
      if ((await connection.call(kv.put.requestSerialize(request))) === 0)
        throw new Error(`etcd rejected ${name}`);
    });
    connection.close();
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
