// The code generated from proto/etcd (the etcd v3 API). It is a separate entry point because some names clash
// with Quorate's protocol.
import type { DescMessage, DescService, MessageShape } from "@bufbuild/protobuf";
import { etcdWireFunctions } from "./gen/etcd-wire-functions.ts";
import { type GrpcServiceDefinition, grpcServiceDefinition } from "./grpc.ts";
import { type Codec, codecOf } from "./wire/codec.ts";

export { expectedServer } from "./expected-server.ts";
export * from "./gen/etcd/auth_pb.ts";
export * from "./gen/etcd/cluster_pb.ts";
export * from "./gen/etcd/election_pb.ts";
export * from "./gen/etcd/kv_pb.ts";
export * from "./gen/etcd/lease_pb.ts";
export * from "./gen/etcd/lock_pb.ts";
export * from "./gen/etcd/maintenance_pb.ts";
export * from "./gen/etcd/mvcc_pb.ts";
export * from "./gen/etcd/permission_pb.ts";
export * from "./gen/etcd/types_pb.ts";
export * from "./gen/etcd/watch_pb.ts";
export type { GrpcMethod } from "./grpc.ts";
export { renewingCredentials } from "./renewing-credentials.ts";

/** Builds the grpc-js definition of an etcd API service. */
export function etcdServiceDefinition<Service extends DescService>(
  service: Service,
): GrpcServiceDefinition<Service> {
  return grpcServiceDefinition(service, etcdWireFunctions);
}

/** Returns the codec for an etcd API message type. */
export function etcdCodecOf<Desc extends DescMessage>(desc: Desc): Codec<MessageShape<Desc>> {
  return codecOf(desc, etcdWireFunctions);
}
