import { Server, status } from "@grpc/grpc-js";
import {
  type ErrorCode,
  grpcServiceDefinition,
  type KeepAliveRequest,
  type Operation,
  type OperationResult,
  type PingRequest,
  type SessionRequest,
  SessionService,
  WatchService,
} from "#proto";
import { unusedPort } from "../../test/free-ports.ts";
import { bind } from "../../test/memory-node.test-support.ts";
import type { RealStore } from "./real-store.ts";
import { addUnaryCalls } from "./scripted-calls.ts";
import { ScriptedSession } from "./scripted-session.ts";
import { ScriptedWatches } from "./scripted-watches.ts";
import { Upstream } from "./upstream.ts";

/** What a scripted node does with an operation. */
export type OperationVerdict =
  | { readonly kind: "serve" }
  /** Respond with an error, without forwarding the operation. */
  | { readonly kind: "answer"; readonly code: ErrorCode; readonly after?: Promise<void> }
  /** Forward the operation, and lose its response. */
  | { readonly kind: "apply-silently" }
  /** Forward the operation, but return a response of the wrong type. */
  | { readonly kind: "apply-and-garble" }
  | { readonly kind: "ignore" };

const { connect } = grpcServiceDefinition(SessionService);
const { watch } = grpcServiceDefinition(WatchService);

/**
 * A gRPC proxy in front of a real server, with faults that a test can script. Several in front of one server
 * look like the nodes of a cluster.
 */
export class ScriptedNode {
  readonly store: RealStore;
  readonly upstream: Upstream;
  readonly watches = new ScriptedWatches(this);
  port = 0;

  /** Every session message received, hellos included. */
  readonly requests: SessionRequest[] = [];
  /** The server's results of the operations that sessions sent. */
  readonly results: OperationResult[] = [];
  readonly pings: PingRequest[] = [];
  /** Every keepalive received outside a session. */
  readonly keepAlives: KeepAliveRequest[] = [];
  memberListRequests = 0;

  onOperation: (operation: Operation) => OperationVerdict = () => ({ kind: "serve" });
  /** How the node responds to pings: normally, not at all, with an error, or like a version without them. */
  onPing: "serve" | "ignore" | "unsupported" | ErrorCode = "serve";
  /** Refuses every hello with this code. */
  refuseHello: ErrorCode | undefined;
  /** Delays welcomes until it resolves. The session is created first. */
  welcomeAfter: Promise<void> | undefined;
  /** Delays responses until it resolves. The operations are applied first. */
  answersAfter: Promise<void> | undefined;
  isLeader = false;

  /** The session counts that the node reports. */
  sessions = 1n;
  clusterSessions = 1n;
  leaderEndpoint = "";
  /** The endpoints in the member list. */
  memberEndpoints: readonly string[] = [];
  /** The node's clock offset in milliseconds, positive if ahead. */
  clockAheadMs = 0;
  /** The history IDs that the node's cluster claims to continue. */
  continues: readonly string[] = [];

  #server: Server | undefined;
  readonly #sessions = new Set<ScriptedSession>();
  #latestSession: ScriptedSession | undefined;

  constructor(store: RealStore) {
    this.store = store;
    this.upstream = new Upstream(store);
  }

  get endpoint(): string {
    return `127.0.0.1:${this.port}`;
  }

  get name(): string {
    return `node-${this.port}`;
  }

  /** The store's history ID, unless a test has set another. Requests with a different one are rejected. */
  get historyId(): string {
    return this.upstream.historyId;
  }

  set historyId(id: string) {
    this.upstream.historyId = id;
  }

  get hasQuorum(): boolean {
    return this.onPing === "serve";
  }

  get sessionStreams(): number {
    return this.#sessions.size;
  }

  /** The operations received, in order, including retries. */
  get operations(): Operation[] {
    return this.requests.flatMap((request) => request.operations);
  }

  /** Listens, on the previous port if there was one. */
  async start(): Promise<this> {
    // Leave channelz enabled: without it, grpc-js's forceShutdown does not close open connections.
    const server = new Server();
    server.addService(
      { connect, watch },
      {
        connect: (call: ScriptedSession["call"]) => {
          const session = new ScriptedSession(this, call, () => this.#sessions.delete(session));
          this.#sessions.add(session);
          this.#latestSession = session;
        },
        watch: this.watches.serve.bind(this.watches),
      },
    );
    addUnaryCalls(server, this);
    this.port = await bind(server, this.port || (await unusedPort()));
    this.#server = server;
    return this;
  }

  /** Stops listening and closes all connections. The store keeps running. */
  stop(): void {
    this.#server?.forceShutdown();
    this.#server = undefined;
    this.watches.stop();
    this.#sessions.clear();
  }

  breakSessions(): void {
    for (const { call } of this.#sessions)
      call.emit("error", { code: status.UNAVAILABLE, details: "broken" });
  }

  /** Forwards operations that the latest session stream ignored, and loses their responses. */
  async deliverLate(operations: Operation[]): Promise<void> {
    await this.#latestSession?.deliver(operations);
  }

  /** Stops reading the open session streams. */
  pauseSessions(): void {
    for (const { call } of this.#sessions) call.pause();
  }

  /** Announces the leader's endpoint on every stream. */
  announceLeader(endpoint: string): void {
    this.leaderEndpoint = endpoint;
    for (const session of this.#sessions) session.send({ leaderEndpoint: endpoint });
  }

  /** Tells every stream that the node is about to stop. */
  announceStop(): void {
    for (const session of this.#sessions) session.send({ stopping: true });
  }

  announceSessions(sessions: bigint): void {
    for (const session of this.#sessions) session.send({ sessions, clusterSessions: sessions });
  }
}
