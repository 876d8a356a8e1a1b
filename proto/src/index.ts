// Exports the generated protocol code, its grpc-js binding, and descriptions of error codes and connection
// failures.
export { connectionProblem, unansweredWithoutTls } from "./connection-problem.js";
export {
  type ErrorDefinition,
  errorDefinitions,
  isWireErrorCode,
  rollbackMessage,
  type WireErrorCode,
  wireErrorCode,
} from "./error-definitions.js";
export { expectedServer } from "./expected-server.js";
export * from "./gen/grpc/health/v1/health_pb.js";
export * from "./gen/grpc/reflection/v1/reflection_pb.js";
export * from "./gen/quorate/v1/auth_pb.js";
export * from "./gen/quorate/v1/cluster_pb.js";
export * from "./gen/quorate/v1/command_pb.js";
export * from "./gen/quorate/v1/import_pb.js";
export * from "./gen/quorate/v1/kv_pb.js";
export * from "./gen/quorate/v1/lease_pb.js";
export * from "./gen/quorate/v1/peer_pb.js";
export * from "./gen/quorate/v1/session_pb.js";
export * from "./gen/quorate/v1/space_pb.js";
export * from "./gen/quorate/v1/types_pb.js";
export * from "./gen/quorate/v1/watch_pb.js";
export { type GrpcMethod, type GrpcServiceDefinition, grpcServiceDefinition } from "./grpc.js";
export { metadataNames } from "./metadata-names.js";
export { renewingCredentials } from "./renewing-credentials.js";
export { endingSilentConnections } from "./silent-connections.js";
export { type Codec, codecOf } from "./wire/codec.js";
export type { Written } from "./wire/written.js";
