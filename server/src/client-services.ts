import type { Server as GrpcServer } from "@grpc/grpc-js";
import { Health } from "@quorate/proto";
import type { Logger } from "pino";
import type { InProcessCalls } from "./api/console/in-process-calls.js";
import { guardedServer, type ServiceServer } from "./api/grpc/guarded-server.js";
import { addHealthService } from "./api/grpc/health.js";
import { addReflectionService } from "./api/grpc/reflection.js";
import { addAuthService } from "./api/native/auth/auth-service.js";
import { services } from "./api/native/calls.js";
import { addClusterService, type ClusterIdentity } from "./api/native/cluster/cluster-service.js";
import { addKvService } from "./api/native/kv-service.js";
import { addLeaseService } from "./api/native/lease-service.js";
import { LostRevisions } from "./api/native/lost-revisions.js";
import type { OpenSessions } from "./api/native/open-sessions.js";
import { quorateProtocol } from "./api/native/protocol.js";
import { addSessionService } from "./api/native/session-service.js";
import { addSpaceService } from "./api/native/space-service.js";
import { addWatchService } from "./api/native/watch-service.js";
import type { Node } from "./node/node.js";
import type { Accounts } from "./operations/auth/accounts.js";
import type { Guard } from "./operations/auth/guard.js";
import type { Operations } from "./operations/operations.js";

/** What the services for clients share, whatever protocol they speak. */
export interface Served {
  readonly node: Node;
  readonly operations: Operations;
  readonly guard: Guard;
  readonly accounts: Accounts;
}

/** A server whose unary calls can also be made without a connection. */
export function alsoInProcess(server: GrpcServer, calls: InProcessCalls): ServiceServer {
  return {
    addService: (service, implementation) => {
      server.addService(service, implementation);
      calls.addService(service, implementation);
    },
  };
}

/** Adds all services of Quorate. */
export function addClientServices(
  grpcServer: ServiceServer,
  { node, operations, guard, accounts }: Served,
  identity: ClusterIdentity,
  logger: Logger,
): { readonly open: OpenSessions; readonly streamWatches: () => number } {
  const server = guardedServer(grpcServer, guard, quorateProtocol);
  const { callers } = guard;
  addAuthService(server, node, callers, accounts);
  addKvService(server, node, operations);
  const open = addSessionService(server, node, operations, callers, new LostRevisions(logger));
  addLeaseService(server, node, operations, open);
  const streamWatches = addWatchService(server, node, operations, guard);
  addSpaceService(server, node, operations);
  addClusterService(server, node, operations, identity, callers);
  return { open, streamWatches };
}

/**
 * Adds what tools expect of every gRPC server. Returns what ends the streams of those who follow the node's
 * health.
 */
export function addPublicServices(server: GrpcServer, node: Node): () => void {
  addReflectionService(server, [...services, Health]);
  return addHealthService(server, {
    services: services.map(({ typeName }) => typeName),
    isReady: () => node.readiness.ready,
  });
}
