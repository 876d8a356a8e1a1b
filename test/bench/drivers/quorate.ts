import { create } from "@bufbuild/protobuf";
import {
  GrantRequestSchema,
  grpcServiceDefinition,
  KVService,
  LeaseService,
  ListRequestSchema,
  PutRequestSchema,
} from "@quorate/proto";
import { connect } from "@quorate/sdk";
import { changing } from "../load/changes.js";
import { LEASE_TTL_SECONDS } from "../load/plain-grpc.js";
import { DIRECTORY, KEYS, keyAt, VALUE } from "../load/scenario.js";
import { byEtcd, type Driver } from "./driver.js";
import { etcdFanOut, etcdGet, etcdPut } from "./etcd.js";
import { h2load } from "./h2load.js";
import { nodeProgram } from "./node-program.js";

const kv = grpcServiceDefinition(KVService);
const leases = grpcServiceDefinition(LeaseService);
const list = h2load(kv.list, create(ListRequestSchema, { path: DIRECTORY }));
const change = create(PutRequestSchema, { path: keyAt(1), value: VALUE });
/** One client on one session. */
export const throughSdk = nodeProgram("quorate", "the SDK, exactly once");
const lightClients = nodeProgram("quorate", "light clients on node:http2, a session each");

export const quorateDriver: Driver = {
  prepare: async ({ endpoints }) => {
    await using client = await connect(endpoints);
    await Promise.all(Array.from({ length: KEYS }, (_, i) => client.put(keyAt(i), VALUE)));
  },
  ways: {
    put: throughSdk,
    "put-fresh": throughSdk,
    "put-unary": h2load(kv.put, create(PutRequestSchema, { path: keyAt(0), value: VALUE })),
    "put-fleet": lightClients,
    get: throughSdk,
    "get-fleet": lightClients,
    "get-local": throughSdk,
    mixed: throughSdk,
    swap: throughSdk,
    "swap-contended": throughSdk,
    list,
    "list-changing": { ...list, beside: changing((client) => client.call(kv.put, change)) },
    txn: throughSdk,
    "fan-out": nodeProgram("quorate", "grpc-js"),
    lock: nodeProgram("quorate", "the SDK, a session each"),
    "keep-alive": nodeProgram("quorate", "grpc-js, 10,000 leases a call"),
    "lease-grant": h2load(
      leases.grant,
      create(GrantRequestSchema, { ttlMs: BigInt(LEASE_TTL_SECONDS * 1_000) }),
    ),
    "etcd-put": byEtcd(etcdPut),
    "etcd-get": byEtcd(etcdGet),
    "etcd-put-fleet": byEtcd(etcdPut),
    "etcd-get-fleet": byEtcd(etcdGet),
    "etcd-fan-out": byEtcd(etcdFanOut),
  },
};
