// Exports the generated protocol code, its grpc-js binding, and descriptions of error codes and connection
// failures.
export { connectionProblem, unansweredWithoutTls } from "./connection-problem.ts";
export {
  type ErrorDefinition,
  errorDefinitions,
  isWireErrorCode,
  rollbackMessage,
  type WireErrorCode,
  wireErrorCode,
} from "./error-definitions.ts";
export { expectedServer } from "./expected-server.ts";
export * from "./gen/grpc/health/v1/health_pb.ts";
export * from "./gen/grpc/reflection/v1/reflection_pb.ts";
export * from "./gen/quorate/v1/auth_pb.ts";
export * from "./gen/quorate/v1/cluster_pb.ts";
export * from "./gen/quorate/v1/command_pb.ts";
export * from "./gen/quorate/v1/import_pb.ts";
export * from "./gen/quorate/v1/kv_pb.ts";
export * from "./gen/quorate/v1/lease_pb.ts";
export * from "./gen/quorate/v1/peer_pb.ts";
export * from "./gen/quorate/v1/session_pb.ts";
export * from "./gen/quorate/v1/space_pb.ts";
export * from "./gen/quorate/v1/types_pb.ts";
export * from "./gen/quorate/v1/watch_pb.ts";
export { type GrpcMethod, type GrpcServiceDefinition, grpcServiceDefinition } from "./grpc.ts";
export { metadataNames } from "./metadata-names.ts";
export { renewingCredentials } from "./renewing-credentials.ts";
export { endingSilentConnections } from "./silent-connections.ts";
export { type Codec, codecOf } from "./wire/codec.ts";
export type { Written } from "./wire/written.ts";
