import { create } from "@bufbuild/protobuf";
import { grpcServiceDefinition } from "#proto";
import { KV, Lease, LeaseGrantRequestSchema, PutRequestSchema, RangeRequestSchema } from "#proto/etcd";
import { bareCalls } from "./bare-calls.ts";
import {
  beforeFirstKey,
  DIRECTORY,
  keyAt,
  LEASE_TTL_SECONDS,
  type Scenario,
  VALUE,
  WHOLE_LIST,
} from "./scenario.ts";

const kv = grpcServiceDefinition(KV);
const put = create(PutRequestSchema, { key: Buffer.from(keyAt(0)), value: VALUE });
const grant = create(LeaseGrantRequestSchema, { TTL: BigInt(LEASE_TTL_SECONDS) });
const list = (call: number) =>
  create(RangeRequestSchema, {
    key: Buffer.from(beforeFirstKey(call)),
    rangeEnd: Buffer.from(`${DIRECTORY}0`),
  });

/** The etcd scenarios that do not use etcd's Go client. */
export const etcdScenarios: Readonly<Record<string, Scenario>> = {
  "put-fleet": bareCalls(kv.put, () => put, { callsPerConnection: 1 }),
  list: bareCalls(kv.range, () => list(0), WHOLE_LIST),
  "list-uncached": bareCalls(kv.range, list, WHOLE_LIST),
  "lease-grant": bareCalls(grpcServiceDefinition(Lease).leaseGrant, () => grant),
};
