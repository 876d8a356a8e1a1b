import type { Server as HttpServer } from "node:http";
import { type ServerOptions as GrpcOptions, Server } from "@grpc/grpc-js";
import { Watch } from "#proto/etcd";
import type { BeginBackup } from "../../backup/requested-backup.ts";
import type { Accounts } from "../../operations/auth/accounts.ts";
import type { Callers } from "../../operations/auth/callers.ts";
import type { Guard } from "../../operations/auth/guard.ts";
import { stream as watching } from "../../operations/calls.ts";
import type { NodeInfo } from "../../operations/node-info.ts";
import type { Operations } from "../../operations/operations.ts";
import { WatchAccess } from "../../operations/watches/watch-access.ts";
import type { ServerOptions } from "../../options/server-options.ts";
import { addHealthService } from "../grpc/health.ts";
import type { SharedEncodings } from "../grpc/shared-encodings.ts";
import { roleMethods } from "./auth/role-methods.ts";
import { userMethods } from "./auth/user-methods.ts";
import { checked, type StreamMonitor } from "./checked-method.ts";
import { Alarms } from "./cluster/alarms.ts";
import { maintenanceMethods } from "./cluster/maintenance-methods.ts";
import { MemberEndpoints } from "./cluster/member-endpoints.ts";
import { memberMethods } from "./cluster/member-methods.ts";
import { electionMethods } from "./concurrency/election-methods.ts";
import { lockMethods } from "./concurrency/lock-methods.ts";
import { OwnerQueue } from "./concurrency/owner-queue.ts";
import { etcdErrorOf } from "./errors.ts";
import { FirstRevision } from "./first-revision.ts";
import { createGateway } from "./gateway/gateway.ts";
import { serveOtherRequests } from "./gateway/http2-requests.ts";
import { Reports } from "./gateway/reports.ts";
import { addEtcdServices } from "./grpc-services.ts";
import { Headers } from "./header.ts";
import { keyLimit } from "./key-limit.ts";
import { kvMethods } from "./kv/kv-methods.ts";
import { rangeStreamMethod } from "./kv/range-stream.ts";
import { LeaderLoss } from "./leader-loss.ts";
import { keepAliveMethod, leaseMethods } from "./lease/lease-methods.ts";
import { callFor, type StreamMethod, streaming, type UnaryMethod } from "./method.ts";
import { batchInterceptor } from "./responses/response-batches.ts";
import { Serving } from "./serving.ts";
import { EtcdWatchStream } from "./watch/watch-stream.ts";

/** Dependencies of the etcd API. */
export interface EtcdParts {
  readonly node: NodeInfo;
  readonly operations: Operations;
  readonly guard: Guard;
  readonly accounts: Accounts;
  readonly beginBackup: BeginBackup;
  readonly clusterId: number;
  readonly options: Pick<
    ServerOptions,
    "electionTimeoutMs" | "etcdAdvertise" | "clientTlsCert" | "clientTlsCa" | "peerTlsCert"
  >;
}

const watchCall = callFor(Watch.method.watch, watching);

/** The servers of etcd's API, which share a port. */
export interface EtcdApi {
  readonly grpc: Server;
  readonly gateway: HttpServer;
}

/** `settings` are the gRPC options of the client port. */
export function createEtcdApi(settings: GrpcOptions, parts: EtcdParts): EtcdApi {
  const { node, operations, guard, accounts, clusterId, options } = parts;
  const scheme = options.clientTlsCert === "" ? "http" : "https";
  const endpoints = new MemberEndpoints(node, operations, `${scheme}://${options.etcdAdvertise}`);
  endpoints.publish();
  const queue = new OwnerQueue(operations);
  const headers = new Headers(node, operations.state, clusterId);
  const alarms = new Alarms(node, operations);
  const leaderLoss = new LeaderLoss(node, options.electionTimeoutMs);
  const serving = new Serving(node, new FirstRevision(operations), operations.pace, leaderLoss);
  const encodings: SharedEncodings = new Map();
  const served: (UnaryMethod | StreamMethod)[] = [
    ...kvMethods(operations, headers),
    rangeStreamMethod(operations, headers),
    ...leaseMethods(operations, headers, Math.ceil((1.5 * options.electionTimeoutMs) / 1_000)),
    keepAliveMethod(operations, headers, leaderLoss),
    streaming(Watch.method.watch, watchCall, (stream) => {
      const { caller, client } = stream;
      const access = new WatchAccess(operations.state, guard, {
        call: watchCall,
        caller,
        address: client.address,
      });
      return new EtcdWatchStream(stream, access, { operations, headers, encodings });
    }),
    ...memberMethods(node, operations, headers, endpoints, options.peerTlsCert === "" ? "http" : "https"),
    ...maintenanceMethods(node, operations, headers, parts.beginBackup, alarms),
    ...userMethods(operations.state, accounts, headers, options.clientTlsCa !== "", guard.callers),
    ...roleMethods(accounts, headers),
    ...lockMethods(operations, headers, queue),
    ...electionMethods(operations, headers, queue),
  ];
  const methods = served.map((method) =>
    checked(leaderLoss.wrapMethod(method), keyLimit(operations), [
      leaderLoss.monitor,
      // A watch stream checks its credentials itself, together with the permissions of each watch.
      ...(method.call === watchCall ? [] : [whileAuthenticated(guard.callers)]),
    ]),
  );
  // Responses have no gRPC size limit. Reads are limited separately.
  const grpc = new Server({
    ...settings,
    "grpc.max_send_message_length": -1,
    interceptors: [batchInterceptor],
  });
  addEtcdServices(grpc, methods, serving, guard);
  // As in etcd, a node without a leader is SERVING: liveness probes use this service.
  node.onStop(addHealthService(grpc, { services: [], isReady: () => true }));
  const reports = new Reports(node, alarms, guard.callers);
  const gateway = createGateway(methods, serving, guard, reports, operations.state);
  serveOtherRequests(grpc, (request, response) => gateway.emit("request", request, response));
  return { grpc, gateway };
}

/**
 * Ends a stream when its credentials become invalid: when the user is deleted, the password changes, or the
 * token is revoked or expires.
 */
function whileAuthenticated(callers: Pick<Callers, "whileOpen" | "problemOf">): StreamMonitor {
  return ({ caller }, end) =>
    callers.whileOpen(() => {
      const problem = callers.problemOf(caller);
      if (problem !== undefined) end(etcdErrorOf(problem));
    });
}
