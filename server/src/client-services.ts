import { Server as GrpcServer } from "@grpc/grpc-js";
import type { Logger } from "pino";
import { Health } from "#proto";
import { clientRestrictions } from "./api/console/exposure.ts";
import { hostOf } from "./api/console/guard.ts";
import { ConsoleOpening } from "./api/console/opening.ts";
import { MemberEndpoints } from "./api/etcd/cluster/member-endpoints.ts";
import type { EtcdApi } from "./api/etcd/etcd-services.ts";
import { guardedServer } from "./api/grpc/guarded-server.ts";
import { addHealthService } from "./api/grpc/health.ts";
import { addReflectionService } from "./api/grpc/reflection.ts";
import { addAuthService } from "./api/native/auth/auth-service.ts";
import { services } from "./api/native/calls.ts";
import { addClusterService, type ClusterIdentity } from "./api/native/cluster/cluster-service.ts";
import { inspection } from "./api/native/cluster/inspection.ts";
import { memberQuery } from "./api/native/cluster/member-query.ts";
import { Heartbeats } from "./api/native/heartbeats.ts";
import { addKvService } from "./api/native/kv-service.ts";
import { addLeaseService } from "./api/native/lease-service.ts";
import type { OpenSessions } from "./api/native/open-sessions.ts";
import { quorateProtocol } from "./api/native/protocol.ts";
import { addSessionService } from "./api/native/session-service.ts";
import { addSpaceService } from "./api/native/space-service.ts";
import { addWatchService } from "./api/native/watch-service.ts";
import { PhysicalBackups } from "./backup/physical-backups.ts";
import { bounds } from "./bounds.ts";
import type { Node } from "./node/node.ts";
import { hashOf } from "./node/tokens/new-token.ts";
import type { Tracer } from "./node/traces/tracer.ts";
import { Accounts } from "./operations/auth/accounts.ts";
import { Callers, type Issuer, type RootToken } from "./operations/auth/callers.ts";
import { Guard } from "./operations/auth/guard.ts";
import { Audit, type AuditSink } from "./operations/observers/audit.ts";
import { RequestLog } from "./operations/observers/request-log.ts";
import { Operations } from "./operations/operations.ts";
import { LostRevisions } from "./operations/sessions/lost-revisions.ts";
import { portThatNeedsAuthentication } from "./options/open-ports.ts";
import type { ServerOptions } from "./options/server-options.ts";
import type { Ports } from "./ports/ports.ts";
import { listenGrpc, shutdown } from "./ports/serving.ts";
import type { Inspect } from "./transport/inspect-call.ts";
import { areSlowClientsReading } from "./transport/piecewise-writes.ts";

/** Dependencies of {@link ClientServices}. */
export interface ClientServicesParts {
  readonly node: Node;
  readonly options: ServerOptions;
  readonly logger: Logger;
  readonly port: Ports["clients"];
  readonly identity: ClusterIdentity;
  readonly auditSink: AuditSink | undefined;
  readonly issuer: Issuer | undefined;
  readonly rootToken: RootToken | undefined;
  readonly tracer: Tracer | undefined;
}

const grpcOptions = {
  "grpc.enable_channelz": 0,
  "grpc.max_receive_message_length": bounds.grpcMessageBytesMax,
  "grpc.max_send_message_length": bounds.grpcReplyBytesMax,
} as const;

/** The operations layer of a node, and the three APIs on top of it: native, etcd and the console. */
export class ClientServices {
  readonly operations: Operations;
  readonly guard: Guard;
  readonly sessions: OpenSessions;
  /** Returns the largest number of watches on any one stream. */
  readonly streamWatches: () => number;
  readonly console: ConsoleOpening;
  /** Describes this node to the consoles of the members. */
  readonly inspect: Inspect;
  /** Closes the health watch streams. */
  readonly endHealth: () => void;
  readonly #parts: ClientServicesParts;
  readonly #accounts: Accounts;
  readonly #grpc = new GrpcServer(grpcOptions);
  #etcd: EtcdApi | undefined;

  constructor(parts: ClientServicesParts) {
    const { node, options, logger, identity, auditSink, issuer, tracer } = parts;
    const isToken = (text: string): boolean => node.machine.auth.token(hashOf(text)) !== undefined;
    const isKept = (): boolean => identity.auditLog() !== "";
    const audit = auditSink && new Audit(auditSink, () => node.name, isToken, isKept);
    const thresholdMs = options.slowRequestMs || Number.POSITIVE_INFINITY;
    const requestLog = new RequestLog({ thresholdMs, logger, settling: () => node.settling });
    const operations = new Operations(node, bounds.minRevisionWaitMs, { audit, tracer, requestLog });
    const needsAuthentication = portThatNeedsAuthentication(options) !== undefined;
    const { rootToken } = parts;
    const callers = new Callers(node, { limits: options, issuer, rootToken, needsAuthentication });
    callers.limiters.unread.observeSlowClients(areSlowClientsReading);
    node.onStateChange = () => callers.stateChanged();
    const guard = new Guard(callers, node, audit);
    this.#parts = parts;
    this.operations = operations;
    this.guard = guard;
    this.#accounts = new Accounts(node, options.passwordBytesMin, needsAuthentication);

    const server = guardedServer(this.#grpc, guard, quorateProtocol);
    const clientCount = (): number => Math.max(this.sessions.count, watchStreams.count());
    const heartbeats = new Heartbeats(() => operations.quorum.confirm(), clientCount);
    this.sessions = addSessionService(
      server,
      node,
      operations,
      callers,
      new LostRevisions(logger),
      heartbeats,
    );
    const watchStreams = addWatchService(server, operations, guard, heartbeats);
    this.streamWatches = watchStreams.watchesMax;
    const backups = new PhysicalBackups({
      node,
      directory: options.dataDir,
      serverVersion: identity.version,
    });
    this.inspect = inspection(node, operations.state, identity, this.sessions);
    const query = memberQuery(node, this.inspect, (peer) => node.peerCalls.link(peer));
    const methods = new Map([
      ...addAuthService(server, operations.state, callers, this.#accounts),
      ...addKvService(server, operations),
      ...addLeaseService(server, operations, this.sessions),
      ...addSpaceService(server, operations),
      ...addClusterService(server, node, operations, identity, callers, backups, clientCount, query),
    ]);
    addReflectionService(this.#grpc, [...services, Health]);
    this.endHealth = addHealthService(this.#grpc, {
      services: services.map(({ typeName }) => typeName),
      isReady: () => node.readiness.ready && callers.unreadyReason === undefined,
    });
    this.console = new ConsoleOpening({
      node,
      methods,
      operations,
      guard,
      clusterId: identity.clusterId,
      auditLog: identity.auditLog,
      query,
      logins: this.#accounts.logins,
      mode: options.console,
      ...clientRestrictions(options),
      hosts: new Set([hostOf(options.clientAdvertise), options.httpListen.host, ...options.consoleHosts]),
    });
  }

  /** Opens the client port and, if it is configured, the port of etcd's API. */
  async listen(): Promise<void> {
    const { options, port } = this.#parts;
    // Open the etcd port first, so that it is ready by the time the client port responds.
    await this.#listenForEtcd();
    await listenGrpc(this.#grpc, port, options.clientListen, "--client-listen");
  }

  async #listenForEtcd(): Promise<void> {
    const { node, options, port, identity } = this.#parts;
    if (options.etcdListen === undefined) {
      // Withdraw the etcd URL, which a previous run of this node may have published.
      new MemberEndpoints(node, this.operations, "").publish();
      return;
    }
    const { createEtcdApi } = await import("./api/etcd/etcd-services.ts");
    const { requestedBackups } = await import("./backup/requested-backup.ts");
    const etcd = createEtcdApi(grpcOptions, {
      node,
      operations: this.operations,
      guard: this.guard,
      accounts: this.#accounts,
      beginBackup: requestedBackups(node),
      clusterId: identity.clusterId,
      options,
    });
    this.#etcd = etcd;
    await listenGrpc(etcd.grpc, port, options.etcdListen, "--etcd-listen", { http: etcd.gateway });
  }

  async close(): Promise<void> {
    const etcd = this.#etcd;
    etcd?.gateway.closeAllConnections();
    await Promise.all([shutdown(this.#grpc), etcd && shutdown(etcd.grpc)]);
  }
}
