import { existsSync, readdirSync, rmdirSync } from "node:fs";
import { Server as GrpcServer, setLogger } from "@grpc/grpc-js";
import type { Logger } from "pino";
import { clientRestrictions, exposesKeys } from "./api/console/exposure.js";
import { hostOf, isLoopback } from "./api/console/guard.js";
import { InProcessCalls } from "./api/console/in-process-calls.js";
import { ConsoleOpening } from "./api/console/opening.js";
import type { EtcdApi } from "./api/etcd/etcd-services.js";
import type { LogLevelSetting } from "./api/native/cluster/log-level-call.js";
import type { Reported } from "./api/native/cluster/report-call.js";
import type { OpenSessions } from "./api/native/open-sessions.js";
import { bounds } from "./bounds.js";
import { addClientServices, addPublicServices, alsoInProcess } from "./client-services.js";
import { COMMAND_FORMAT } from "./codec/command-format.js";
import type { NodeSetting } from "./node/assembly.js";
import type { BackupReport } from "./node/backup-report.js";
import { establishIdentity, knownIdentity, noteStart, started } from "./node/bootstrap/identity.js";
import { Node } from "./node/node.js";
import type { NodeOptions, WatchedHeap } from "./node/node-options.js";
import { NodeStartup } from "./node/node-startup.js";
import type { Tracer } from "./node/traces/tracer.js";
import { createHttpServer } from "./observability/http.js";
import { MemberNames } from "./observability/member-names.js";
import type { Measured } from "./observability/metrics.js";
import { Accounts } from "./operations/auth/accounts.js";
import { carryOut } from "./operations/auth/administrator-claim.js";
import { Callers, type Issuer } from "./operations/auth/callers.js";
import { Guard } from "./operations/auth/guard.js";
import { Audit, type AuditSink } from "./operations/observers/audit.js";
import { RequestLog } from "./operations/observers/request-log.js";
import { Operations } from "./operations/operations.js";
import type { ListenAddress } from "./options/addresses.js";
import type { ServerOptions } from "./options/server-options.js";
import { openPorts } from "./ports/ports.js";
import { listenGrpc, listenHttp, shutdown } from "./ports/serving.js";
import { type DataDirectory, emptyDataDirectory, openDataDirectory } from "./storage/data-directory.js";
import { CorruptData, SqliteMissing, UnusableDataDirectory } from "./storage/errors.js";
import { ClaimFile } from "./storage/identity/claim-file.js";
import type { Identity } from "./storage/identity/identity-file.js";
import type { NodeStorage } from "./storage/node-storage.js";
import { refusalBehind } from "./storage/refusal-kind.js";
import { addAcquaintanceService } from "./transport/acquaint-call.js";
import { addAdministrationService } from "./transport/administration.js";
import { withoutFrames } from "./transport/dialling.js";
import type { FramedService } from "./transport/frames/framed-service.js";
import { peerChannelOptions } from "./transport/peer-link.js";
import { addPeerService } from "./transport/peer-service.js";
import { VERSION } from "./version.js";

/** A running server. */
export interface RunningServer {
  /**
   * Stops serving, answers everybody who waits, and writes the state to disk. Resolves when all ports are
   * closed.
   */
  stop(): Promise<void>;
}

/** Optional parts of a server. */
export interface ServerExtras {
  /** Gives the log the names of members. */
  readonly names?: MemberNames;
  /** Without it there is no `/metrics`. */
  readonly renderMetrics?: (measured: Measured) => Promise<string>;
  /** Receives the audit records. */
  readonly auditSink?: AuditSink | undefined;
  /** Verifies users' tokens that an external issuer signed. */
  readonly issuer?: Issuer | undefined;
  /** The process's heap. Without it, memory is not watched. */
  readonly heap?: WatchedHeap;
  /** Traces operations. */
  readonly tracer?: Tracer | undefined;
  /** The log level. Without this, it cannot be changed at runtime. */
  readonly logLevels?: LogLevelSetting | undefined;
  /** Measures the turns of the process's event loop. */
  readonly turns?: Measured["turns"];
  /** Starts the scheduled backups of a node. */
  readonly backUp?: ((node: Node) => Backups) | undefined;
}

/** The scheduled backups of a node. */
export interface Backups {
  readonly report: BackupReport;
  stop(): void;
}

/**
 * Builds one node from its parts and starts it.
 * @throws ConfigurationError, UnusableDataDirectory, CorruptData: nothing is left running.
 */
export async function startServer(
  options: ServerOptions,
  logger: Logger,
  onFatal: (error: unknown) => void,
  storage: NodeStorage,
  extras: ServerExtras = {},
): Promise<RunningServer> {
  const {
    names = new MemberNames(),
    renderMetrics,
    auditSink,
    issuer,
    heap,
    tracer,
    backUp,
    logLevels,
    turns,
  } = extras;
  quietGrpc(logger);
  const ports = await openPorts(options, logger);
  const wasThere = existsSync(options.dataDir);
  const directory = openDataDirectory(options.dataDir);
  const known = knownIdentity(directory, options);
  let node: Node | undefined;
  /** The identity that this start created in an empty directory, once the node has opened it. */
  let made: Identity | undefined;
  let measured: (Measured & Reported) | undefined;
  const httpServer = createHttpServer(
    {
      readiness: () => node?.readiness ?? { ready: false, reason: "joining a cluster" },
      metrics: async () => {
        await node?.whole();
        return measured === undefined ? undefined : renderMetrics?.(measured);
      },
      console: () => console?.serve,
    },
    ports.http,
  );
  ports.guardHttp(httpServer);
  const peerServer = new GrpcServer(peerChannelOptions);
  const clientServer = new GrpcServer(clientServerOptions);
  let framed: FramedService | undefined;
  let etcd: EtcdApi | undefined;
  let membership: NodeStartup | undefined;
  let sessions: OpenSessions | undefined;
  let backups: Backups | undefined;
  let console: ConsoleOpening | undefined;
  let endHealth: (() => void) | undefined;
  const stop = async (): Promise<void> => {
    membership?.stop();
    backups?.stop();
    endHealth?.();
    if (await node?.handOver()) await sessions?.gone(bounds.sessionsFollowMs);
    node?.stop();
    httpServer.close();
    httpServer.closeAllConnections();
    ports.close();
    framed?.close();
    etcd?.gateway.closeAllConnections();
    await console?.close();
    await Promise.all([shutdown(clientServer), shutdown(peerServer), etcd && shutdown(etcd.grpc)]);
  };
  /**
   * Stops what runs, then tidies up. If this fails as well, on a full disk for example, that must not hide
   * why the start failed.
   */
  const cleanUp = async (tidy: () => void): Promise<void> => {
    try {
      await stop();
      tidy();
    } catch (error) {
      logger.warn({ err: error }, "could not clean up completely after the failed start");
    }
  };
  try {
    await listenHttp(httpServer, options.httpListen);
    const read = await establishIdentity(directory, known, options, logger, ports.clients.dialling);
    const identity = started(read);
    const setting = {
      options: { ...nodeOptions(options, identity), heap },
      directory,
      storage,
      logger,
      onFatal,
      tracer,
    };
    const opened = openNode(setting);
    node = opened;
    names.lookUp = (id) => opened.memberName(id);
    names.term = () => opened.status.term;
    noteStart(directory, read, identity);
    if (known === undefined) made = identity;
    const usesFrames = options.peerFrames === "on";
    const frames = addPeerServices(peerServer, node, logger, usesFrames);
    framed = frames;
    const audit = auditSink === undefined ? undefined : new Audit(auditSink, () => opened.name);
    const requestLog = requestLogOf(options, opened, logger);
    const operations = new Operations(node, bounds.minRevisionWaitMs, { audit, tracer, requestLog });
    const callers = new Callers(node, options, issuer);
    const told = {
      clusterId: identity.clusterId,
      version: VERSION,
      clientEndpoint: options.clientAdvertise,
      reported: () => measured,
      logLevels,
    };
    const guard = new Guard(callers, node, audit);
    const accounts = new Accounts(node);
    const served = { node, operations, guard, accounts };
    const calls = new InProcessCalls();
    const services = alsoInProcess(clientServer, calls);
    const { open, streamWatches } = addClientServices(services, served, told, logger);
    sessions = open;
    endHealth = addPublicServices(clientServer, opened);
    backups = backUp?.(node);
    console = new ConsoleOpening({
      node,
      calls,
      operations,
      guard,
      clusterId: identity.clusterId,
      auditLog: options.auditLog,
      dialling: ports.clients.dialling,
      mode: options.console,
      ...clientRestrictions(options),
      hosts: new Set([hostOf(options.clientAdvertise), options.httpListen.host, ...options.consoleHosts]),
    });
    measured = {
      version: VERSION,
      node,
      timing: node.peerCalls.admission.timing,
      operations: operations.observers.meter,
      refusedConnections: ports.refusedConnections,
      refusedCalls: guard.refused,
      refusedByLimits: callers.limiters.refused,
      sessions: () => open.count,
      certificateExpiries: () => ports.expiries(),
      auditSink,
      isConsoleExposed: () => exposesKeys(options, opened.machine.auth.isOn),
      filesOf: (port: string) => ports.filesOf(port),
      streamWatches,
      tracer,
      turns,
      backups,
    };
    await listenGrpc(peerServer, ports.peers, options.peerListen, "--peer-listen", {
      frames: (socket) => (usesFrames ? frames.serve(socket) : socket.destroy()),
    });
    await listenGrpc(clientServer, ports.clients, options.clientListen, "--client-listen");
    if (options.etcdListen !== undefined) {
      const { clusterId } = identity;
      const { createEtcdApi } = await import("./api/etcd/etcd-services.js");
      const { requestedBackups } = await import("./backup/requested-backup.js");
      const beginBackup = requestedBackups(node);
      etcd = createEtcdApi(clientServerOptions, { ...served, beginBackup, clusterId, options });
      await listenGrpc(etcd.grpc, ports.clients, options.etcdListen, "--etcd-listen", { http: etcd.gateway });
    }
    warnOfOpenPorts(options, logger, node.machine.auth.isOn);
    const dialling = usesFrames ? ports.peers.dialling : withoutFrames(ports.peers.dialling);
    membership = new NodeStartup(node, identity, directory, logger, dialling);
    membership.begin().catch(async (error: unknown) => {
      // Refused before it took part: the directory is left as it was found, for whatever the operator does
      // next.
      if (error instanceof UnusableDataDirectory && identity.standing === "fresh") {
        await cleanUp(() => emptyDataDirectory(directory, identity));
      }
      onFatal(error);
    });
    regainAdministration(node, options.dataDir, audit, logger);
    const { clusterId } = identity;
    const { clientListen: client, peerListen: peer } = options;
    logger.info({ version: VERSION, client, peer, clusterId }, "serving");
    return { stop };
  } catch (error) {
    await cleanUp(() => {
      if (made !== undefined) takeBack(directory, made);
      if (!wasThere && readdirSync(directory.path).length === 0) rmdirSync(directory.path);
    });
    throw error;
  }
}

/**
 * Cleans up after a failed start that made this identity in an empty directory. If it is a first member,
 * nobody outside has heard of it, since it makes itself known only once it listens. A member that joins has
 * claimed its place in the cluster by then, and a member that made itself known here relies on this node's
 * notes: in both cases the directory stays.
 */
function takeBack(directory: DataDirectory, made: Identity): void {
  if (made.founders.length > 0 && !existsSync(directory.peersFile)) emptyDataDirectory(directory, made);
}

/** Carries out the claim that `quorate auth regain` left in the data directory, if any. */
function regainAdministration(node: Node, directory: string, audit: Audit | undefined, logger: Logger): void {
  const file = new ClaimFile(directory);
  try {
    const claim = file.read();
    if (claim === undefined) return;
    void carryOut(claim, { node, audit, logger, forget: () => file.remove() });
  } catch (err) {
    logger.error({ err }, "cannot read the file that `quorate auth regain` wrote");
  }
}

function nodeOptions(options: ServerOptions, identity: Identity): NodeOptions {
  return {
    ...options,
    identity,
    addressBook: new Map(options.initialCluster.map(({ name, address }) => [name, address])),
    clientEndpoint: options.clientAdvertise,
    commandFormat: options.commandFormat ?? COMMAND_FORMAT,
  };
}

function requestLogOf({ slowRequestMs: thresholdMs }: ServerOptions, node: Node, logger: Logger): RequestLog {
  const bound = thresholdMs === 0 ? Number.POSITIVE_INFINITY : thresholdMs;
  return new RequestLog({ thresholdMs: bound, logger, settling: () => node.settling });
}

function addPeerServices(server: GrpcServer, node: Node, logger: Logger, usesFrames: boolean): FramedService {
  const { peerCalls, memberList } = node;
  const { admission } = peerCalls;
  const frames = addPeerService(server, peerCalls, admission, logger, usesFrames);
  addAcquaintanceService(server, admission, logger, (id, incarnation) =>
    memberList.acquaint(id, incarnation),
  );
  addAdministrationService(server, admission, (change, answer) => peerCalls.administer(change, answer));
  return frames;
}

/** Logs what gRPC would print, at debug level: whatever matters of it also reaches us as an error. */
function quietGrpc(logger: Logger): void {
  const tell = (...said: unknown[]): void => logger.debug({ said: said.join(" ") }, "gRPC");
  setLogger({ error: tell, info: tell, debug: tell });
}

/**
 * Opens the node from what the disk holds. Any error that is not explained already, and is no refusal by the
 * operating system, is reported as damaged data.
 */
function openNode(setting: NodeSetting): Node {
  try {
    return Node.open(setting);
  } catch (cause) {
    const isSaid = cause instanceof UnusableDataDirectory || cause instanceof SqliteMissing;
    if (isSaid || refusalBehind(cause) !== undefined) throw cause;
    const problem = cause instanceof Error ? cause.message : String(cause);
    throw new CorruptData(
      `${setting.directory.path} is damaged: ${problem}. Its node must not be started on it again: see \`quorate runbook damaged-data-directory\``,
      { cause },
    );
  }
}

const clientServerOptions = {
  "grpc.enable_channelz": 0,
  "grpc.max_receive_message_length": bounds.grpcMessageBytesMax,
  "grpc.max_send_message_length": bounds.grpcMessageBytesMax,
  "grpc.keepalive_time_ms": 30_000,
  "grpc.keepalive_timeout_ms": 10_000,
} as const;

/**
 * Warns at each start of what anybody who reaches this machine can do, and of an address that clients cannot
 * use.
 */
function warnOfOpenPorts(options: ServerOptions, logger: Logger, asksWhoCalls: boolean): void {
  const isOpen = ({ host }: ListenAddress): boolean => !isLoopback(host);
  const client = `${options.clientListen.host}:${options.clientListen.port}`;
  if (/^(?:0\.0\.0\.0|\[?::\]?):/.test(options.clientAdvertise)) {
    logger.warn(
      `the advertised endpoint ${options.clientAdvertise} is not reachable from other machines: set --client-advertise`,
    );
  }
  if (isOpen(options.clientListen) && options.clientTlsCa === "" && !asksWhoCalls) {
    logger.warn(
      `anyone who can reach ${client} can read and write everything: see --client-tls-ca and \`quorate auth enable\``,
    );
  } else if (isOpen(options.clientListen) && options.clientTlsCert === "") {
    logger.warn(
      `anyone who can observe the traffic of ${client} can steal the tokens in it: see --client-tls-cert`,
    );
  }
  if (exposesKeys(options, asksWhoCalls)) {
    const address = `${options.httpListen.host}:${options.httpListen.port}`;
    const access = options.console === "on" ? "read and write" : "read";
    logger.warn(
      `the console lets anyone who reaches ${address} ${access} all keys: use --console off, --http-tls-ca or \`quorate auth enable\``,
    );
  }
  if (isOpen(options.peerListen) && options.peerTlsCa === "") {
    const address = `${options.peerListen.host}:${options.peerListen.port}`;
    logger.warn(`anyone who can reach ${address} can impersonate a cluster member: see --peer-tls-ca`);
  }
}
