import { existsSync, readdirSync, rmdirSync } from "node:fs";
import type { Server as HttpServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { Server as GrpcServer, setLogger } from "@grpc/grpc-js";
import type { Logger } from "pino";
import { NEWEST_LEVEL } from "#common/feature-levels";
import { exposesKeys } from "./api/console/exposure.ts";
import { addJoinService } from "./api/native/cluster/join-call.ts";
import type { LogLevelSetting } from "./api/native/cluster/log-level-call.ts";
import type { Reported } from "./api/native/cluster/report-call.ts";
import { Checklist, type ChecklistParts } from "./checklist/checklist.ts";
import { ClientServices } from "./client-services.ts";
import type { BackupReport } from "./node/backup-report.ts";
import { Enrollment, needsEnrollment } from "./node/bootstrap/enrollment.ts";
import { establishIdentity, loadIdentity, recordStart, withNewStart } from "./node/bootstrap/identity.ts";
import { installationOf } from "./node/bootstrap/installation.ts";
import { mayHaveRivals, rivalReason } from "./node/bootstrap/restored-start.ts";
import { checkTlsIsKept } from "./node/bootstrap/tls-check.ts";
import type { Node } from "./node/node.ts";
import type { NodeOptions, WatchedHeap } from "./node/node-options.ts";
import { NodeStartup } from "./node/node-startup.ts";
import type { ReadinessState } from "./node/readiness.ts";
import type { Tracer } from "./node/traces/tracer.ts";
import { createHttpServer } from "./observability/http.ts";
import type { LogOutput } from "./observability/log-output.ts";
import type { MemberNames } from "./observability/member-names.ts";
import type { Measured } from "./observability/metrics.ts";
import { openNode } from "./open-node.ts";
import { applyClaim } from "./operations/auth/administrator-claim.ts";
import { type Issuer, onlyOwnMachine } from "./operations/auth/callers.ts";
import { FirstAdministrator, ROOT } from "./operations/auth/first-administrator.ts";
import type { Audit, AuditSink } from "./operations/observers/audit.ts";
import { checkOpenCluster } from "./options/open-ports.ts";
import type { ServerOptions } from "./options/server-options.ts";
import { addPeerServices } from "./peer-services.ts";
import { openPorts, type Ports } from "./ports/ports.ts";
import { listenGrpc, listenHttp, shutdown } from "./ports/serving.ts";
import {
  type DataDirectory,
  emptyDataDirectory,
  openDataDirectory,
  requireTls,
} from "./storage/data-directory.ts";
import { UnusableDataDirectory } from "./storage/errors.ts";
import { ClaimFile } from "./storage/identity/claim-file.ts";
import type { Identity } from "./storage/identity/identity-file.ts";
import type { NodeStorage } from "./storage/node-storage.ts";
import { withoutFrames } from "./transport/dialling.ts";
import type { FramedService } from "./transport/frames/framed-service.ts";
import { addInspectionService } from "./transport/inspect-call.ts";
import { peerChannelOptions } from "./transport/peer-channel.ts";
import { VERSION } from "./version.ts";

/** Milliseconds between two rounds of asking whether the other nodes still run another cluster. */
const RIVAL_POLL_MS = 1_000;

/** A running server. */
export interface RunningServer {
  /**
   * Stops serving, completes pending requests, and writes the state to disk. Resolves when all ports are
   * closed.
   */
  stop(): Promise<void>;
  /** For an application's tests; see `Node.advanceLeases`. */
  advanceLeases(ms: number, renewed: ReadonlySet<unknown>): boolean;
  /** See `Node.hasOverdueLeases`. */
  readonly hasOverdueLeases: boolean;
}

/** Optional parts of a server. */
export interface ServerExtras {
  /** Resolves member IDs to names for logging. */
  readonly names?: MemberNames;
  /** Renders `/metrics`. If absent, that endpoint is disabled. */
  readonly renderMetrics?: (measured: Measured) => Promise<string>;
  /** Receives the audit records. */
  readonly auditSink?: AuditSink | undefined;
  /** Verifies users' tokens that an external issuer signed. */
  readonly issuer?: Issuer | undefined;
  /** The process's heap. Without it, memory is not watched. */
  readonly heap?: WatchedHeap;
  readonly makeRoom?: NodeOptions["makeRoom"];
  /** Traces operations. */
  readonly tracer?: Tracer | undefined;
  /** The log level. Without this, it cannot be changed at runtime. */
  readonly logLevels?: LogLevelSetting | undefined;
  /** The destination of the log, which counts the lines that it drops. */
  readonly logOutput?: LogOutput;
  /** Measures the turns of the process's event loop. */
  readonly turns?: Measured["turns"];
  /** Starts the scheduled backups of a node. */
  readonly backUp?: ((node: Node) => Backups) | undefined;
  readonly directoryProblem?: ChecklistParts["directoryProblem"];
  readonly readableSecrets?: ChecklistParts["readableSecrets"];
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
  quietGrpc(logger);
  checkTlsIsKept(options);
  const ports = await openPorts(options, logger);
  const server = new Server({ options, logger, onFatal, storage, ports, ...extras });
  await server.start();
  return server;
}

interface ServerParts extends ServerExtras {
  readonly options: ServerOptions;
  readonly logger: Logger;
  readonly onFatal: (error: unknown) => void;
  readonly storage: NodeStorage;
  readonly ports: Ports;
}

/** The parts of a server, in the order in which they start. Each is undefined until it has started. */
class Server implements RunningServer {
  readonly #parts: ServerParts;
  readonly #directoryExisted: boolean;
  readonly #directory: DataDirectory;
  readonly #known: Identity | undefined;
  readonly #http: HttpServer;
  readonly #peerServer = new GrpcServer(peerChannelOptions);
  #node: Node | undefined;
  /** The identity that this start created in an empty directory, once the node has opened it. */
  #created: Identity | undefined;
  #frames: FramedService | undefined;
  #firstAdministrator: FirstAdministrator | undefined;
  #clients: ClientServices | undefined;
  #console: ClientServices["console"] | undefined;
  #backups: Backups | undefined;
  #checklist: Checklist | undefined;
  #measured: (Measured & Reported) | undefined;
  #membership: NodeStartup | undefined;
  #hasRivals = false;
  /** What the server waits for while it has no node. */
  #waiting = "joining a cluster";

  constructor(parts: ServerParts) {
    const { options, ports, renderMetrics } = parts;
    this.#parts = parts;
    this.#directoryExisted = existsSync(options.dataDir);
    this.#directory = openDataDirectory(options.dataDir);
    this.#known = loadIdentity(this.#directory, options);
    this.#http = createHttpServer(
      {
        readiness: () => this.#readiness,
        metrics: async () => {
          await this.#node?.entryApplied();
          return this.#measured && renderMetrics?.(this.#measured);
        },
        console: () => this.#console?.serve,
      },
      ports.http,
    );
    ports.guardHttp(this.#http);
  }

  async start(): Promise<void> {
    const { options, logger, ports, backUp } = this.#parts;
    const directory = this.#directory;
    try {
      await listenHttp(this.#http, options.httpListen);
      const stored =
        (await this.#enroll()) ??
        (await establishIdentity(
          directory,
          this.#known,
          options,
          logger,
          ports.joining,
          ports.peers.dialling,
        ));
      const identity = withNewStart(stored);
      const node = this.#openNode(identity);
      recordStart(directory, stored, identity);
      if (this.#known === undefined) this.#created = identity;
      if (options.rootTokenFile !== "") {
        const isFounder = this.#known === undefined && identity.founders.length > 0;
        this.#firstAdministrator = new FirstAdministrator({
          node,
          file: options.rootTokenFile,
          isFounder,
          logger,
        });
      }
      // A new member learns only from its cluster whether authentication is on.
      const isOpen = !node.freshness.isJoining && !node.machine.auth.isOn;
      if (isOpen && this.#firstAdministrator?.isPending !== true) checkOpenCluster(options);
      const clients = this.#buildServices(node, identity);
      addInspectionService(this.#peerServer, node.peerCalls.admission, clients.inspect);
      await node.openFiles();
      await this.#listenForPeers(node, identity);
      // A sole voter leads as soon as it is open, so nothing may use the node before this returns.
      if (mayHaveRivals(options, identity, node.memberList.members()))
        await this.#outwaitRivals(node, identity);
      this.#console = clients.console;
      this.#backups = backUp?.(node);
      this.#measured &&= { ...this.#measured, backups: this.#backups };
      await clients.listen();
      if (options.peerTlsCa !== "") requireTls(options.dataDir);
      this.#checklist?.start();
      this.#joinCluster(node, identity);
      void this.#firstAdministrator?.establish();
      regainAdministration(node, options.dataDir, clients.guard.audit, logger);
      const { clientListen: client, peerListen: peer } = options;
      logger.info({ version: VERSION, client, peer, clusterId: identity.clusterId }, "serving");
    } catch (error) {
      await this.#cleanUp(() => {
        if (this.#created !== undefined) takeBack(directory, this.#created);
        if (!this.#directoryExisted && readdirSync(directory.path).length === 0) rmdirSync(directory.path);
      });
      throw error;
    }
  }

  readonly stop = async (): Promise<void> => {
    this.#membership?.stop();
    this.#backups?.stop();
    this.#checklist?.stop();
    this.#clients?.endHealth();
    if (await this.#node?.handOver()) await this.#clients?.sessions.dismiss();
    await this.#node?.stop();
    this.#http.close();
    this.#http.closeAllConnections();
    this.#parts.ports.close();
    this.#frames?.close();
    await Promise.all([this.#clients?.close(), shutdown(this.#peerServer)]);
  };

  get #readiness(): ReadinessState {
    if (this.#node === undefined) return { ready: false, reason: this.#waiting };
    const { readiness } = this.#node;
    if (!readiness.ready) return readiness;
    const reason = this.#clients?.guard.callers.unreadyReason;
    if (reason !== undefined) return { ready: false, reason };
    // A learner awaiting promotion is not ready, or an orchestrator might stop another node while the cluster
    // is a voter short.
    const awaitsVote = this.#parts.options.autoReplace === "on" && this.#node.isLearner;
    return awaitsVote ? { ready: false, reason: "waiting to be promoted to a voter" } : readiness;
  }

  advanceLeases(ms: number, renewed: ReadonlySet<unknown>): boolean {
    return this.#node?.advanceLeases(ms, renewed) === true;
  }

  get hasOverdueLeases(): boolean {
    return this.#node?.hasOverdueLeases === true;
  }

  get #authObstacle(): string | undefined {
    if (this.#clients?.guard.callers.servesOnlyOwnMachine) return onlyOwnMachine.message;
    return this.#firstAdministrator?.obstacle;
  }

  /** Obtains the identity of a node without usable data from the existing cluster, if any. */
  async #enroll(): Promise<Identity | undefined> {
    const { options, logger, ports } = this.#parts;
    if (!needsEnrollment(options, this.#known)) return undefined;
    const server = new GrpcServer(peerChannelOptions);
    const onWaiting = (reason: string): void => {
      this.#waiting = reason;
    };
    const { dialling } = ports.peers;
    const enrollment = new Enrollment(
      { options, logger, dialling, onWaiting, directory: this.#directory, known: this.#known },
      server,
    );
    try {
      await listenGrpc(server, ports.peers, options.peerListen, "--peer-listen");
      return await enrollment.run();
    } finally {
      ports.peers.close();
      server.forceShutdown();
    }
  }

  #openNode(identity: Identity): Node {
    const { options, heap, makeRoom, storage, logger, onFatal, tracer, names } = this.#parts;
    const setting = { directory: this.#directory, storage, logger, onFatal, tracer };
    const node = openNode({ ...setting, options: { ...nodeOptions(options, identity), heap, makeRoom } });
    this.#node = node;
    if (names !== undefined) {
      names.lookUp = (id) => node.memberName(id);
      names.term = () => node.status.term;
    }
    return node;
  }

  #buildServices(node: Node, { clusterId }: Identity): ClientServices {
    const { options, logger, ports, auditSink, issuer, tracer, logLevels, turns } = this.#parts;
    const identity = {
      clusterId,
      version: VERSION,
      clientEndpoint: options.clientAdvertise,
      reported: () => this.#measured,
      authObstacle: () => this.#authObstacle,
      logLevels,
      auditLog: () => (options.auditsWithoutUsers || node.machine.auth.hasUsers ? options.auditLog : ""),
      join: addJoinService(this.#peerServer, node, clusterId, options.peerTlsCa !== ""),
    };
    const clients = new ClientServices({
      node,
      options,
      logger,
      port: ports.clients,
      identity,
      auditSink,
      issuer,
      rootToken: this.#firstAdministrator,
      tracer,
    });
    const { operations, guard, sessions, streamWatches } = clients;
    this.#clients = clients;
    ports.onClientConnection(() => operations.scheduler.connectionAccepted());
    // With a root token, a new cluster turns authentication on before it is ready. A node that is joining
    // does not know yet, and serves nobody.
    const isAuthOn = (): boolean =>
      operations.state.auth.isOn || guard.callers.awaitsAdministrator || node.freshness.isJoining;
    this.#checklist = new Checklist({
      options,
      logger,
      isAuthOn,
      hasRoot: () => operations.state.auth.person(ROOT)?.isAdministrator === true,
      presented: { certificateOf: (port) => ports.certificateOf(port), peerAddress: () => node.peerAddress },
      fileWarnings: () => node.fileWarnings,
      directoryProblem: this.#parts.directoryProblem,
      readableSecrets: this.#parts.readableSecrets,
    });
    this.#measured = {
      version: VERSION,
      node,
      timing: node.peerCalls.admission.timing,
      operations: operations.observers.meter,
      scheduler: operations.scheduler,
      rejectedConnections: ports.rejectedConnections,
      rejectedCalls: guard.rejected,
      limitRejections: guard.callers.limiters.rejected,
      unread: guard.callers.limiters.unread,
      sessions: () => sessions.attached,
      certificateExpiries: () => ports.expiries(),
      auditSink,
      logOutput: this.#parts.logOutput,
      awaitsAuthentication: () => guard.callers.unreadyReason !== undefined,
      isConsoleExposed: () => exposesKeys(options, isAuthOn()),
      checklist: this.#checklist,
      filesOf: (port: string) => ports.filesOf(port),
      streamWatches,
      tracer,
      turns,
    };
    return clients;
  }

  async #listenForPeers(node: Node, { standing, founders }: Identity): Promise<void> {
    const { options, logger, ports } = this.#parts;
    const usesFrames = options.peerFrames === "on";
    const frames = addPeerServices(this.#peerServer, {
      node,
      options,
      logger,
      dialling: ports.peers.dialling,
      directory: this.#directory,
      isFounding: standing === "fresh" && founders.length > 0,
      hasRivals: () => this.#hasRivals,
    });
    this.#frames = frames;
    await listenGrpc(this.#peerServer, ports.peers, options.peerListen, "--peer-listen", {
      frames: (socket) => (usesFrames ? frames.serve(socket) : socket.destroy()),
    });
  }

  /** Waits while other nodes of the installation run another cluster. */
  async #outwaitRivals(node: Node, identity: Identity): Promise<void> {
    const { options, logger, ports } = this.#parts;
    for (let logged = ""; ; await sleep(RIVAL_POLL_MS)) {
      const reason = await rivalReason(options, identity, ports.peers.dialling, this.#hasRivals);
      this.#hasRivals = reason !== undefined;
      if (reason === undefined) return;
      node.setWaitReason(reason);
      if (reason !== logged) logger.warn(reason);
      logged = reason;
    }
  }

  #joinCluster(node: Node, identity: Identity): void {
    const { options, logger, ports, onFatal } = this.#parts;
    const dialling = options.peerFrames === "on" ? ports.peers.dialling : withoutFrames(ports.peers.dialling);
    this.#membership = new NodeStartup(node, identity, this.#directory, logger, dialling);
    const begun = this.#membership.begin(installationOf(options, identity.clusterId), onFatal);
    begun.catch(async (error: unknown) => {
      // The cluster rejected the node before it took part, so the directory is left as it was found.
      if (error instanceof UnusableDataDirectory && identity.standing === "fresh") {
        await this.#cleanUp(() => emptyDataDirectory(this.#directory, identity));
      }
      onFatal(error);
    });
  }

  /**
   * Stops the running components and then calls `tidy`. A failure here (a full disk, for example) must not
   * mask the original startup error.
   */
  async #cleanUp(tidy: () => void): Promise<void> {
    try {
      await this.stop();
      tidy();
    } catch (error) {
      this.#parts.logger.warn({ err: error }, "could not clean up completely after the failed start");
    }
  }
}

/**
 * Empties the data directory again after a failed first start. That is safe for an initial member, which no
 * peer has recorded yet. The directory is kept if the node joined an existing cluster, which has already
 * recorded it, or if it holds a peer's registration.
 */
function takeBack(directory: DataDirectory, made: Identity): void {
  if (made.founders.length > 0 && !existsSync(directory.peersFile)) emptyDataDirectory(directory, made);
}

/** Applies the request that `quorate auth regain` left in the data directory, if any. */
function regainAdministration(node: Node, directory: string, audit: Audit | undefined, logger: Logger): void {
  const file = new ClaimFile(directory);
  try {
    const claim = file.read();
    if (claim === undefined) return;
    void applyClaim(claim, { node, audit, logger, forget: () => file.remove() });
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
    commandFormat: options.commandFormat ?? NEWEST_LEVEL,
  };
}

/** Redirects gRPC's own logging to the debug level, since important problems also surface as errors. */
function quietGrpc(logger: Logger): void {
  const log = (...args: unknown[]): void => logger.debug({ said: args.join(" ") }, "gRPC");
  setLogger({ error: log, info: log, debug: log });
}
