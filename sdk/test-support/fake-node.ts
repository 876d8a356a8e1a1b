import {
  type handleBidiStreamingCall,
  type handleUnaryCall,
  Metadata,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  status,
} from "@grpc/grpc-js";
import {
  AuthService,
  ClusterService,
  ErrorCode,
  type GetRequest,
  type GetResponse,
  grpcServiceDefinition,
  type KeepAliveRequest,
  type KeepAliveResponse,
  KVService,
  LeaseService,
  type LeasesRequest,
  type LeasesResponse,
  type ListRequest,
  type ListResponse,
  type MembersRequest,
  type MembersResponse,
  type Operation,
  type OperationResult,
  type OutcomeRequest,
  type OutcomeResponse,
  type PingRequest,
  type PingResponse,
  type PutRequest,
  type PutResponse,
  Role,
  type SessionReply,
  type SessionRequest,
  SessionService,
  SpaceService,
  type StatRequest,
  type StatResponse,
  type StatusRequest,
  type StatusResponse,
  type WatchReply,
  type WatchRequest,
  WatchService,
  type WhoAmIRequest,
  type WhoAmIResponse,
} from "@quorate/proto";
import { sendHeartbeats } from "./fake-heartbeats.js";
import { FakeStore, trailer, wireError } from "./fake-store.js";
import { FakeWatches } from "./fake-watches.js";

type Result = OperationResult["result"];
type SessionCall = ServerDuplexStream<SessionRequest, SessionReply>;

/**
 * How the fake node handles an operation: serve it, return a scripted response, apply it without responding,
 * or ignore it.
 */
export type OperationVerdict =
  | { readonly kind: "serve" }
  | { readonly kind: "answer"; readonly code: ErrorCode; readonly after?: Promise<void> }
  | { readonly kind: "apply-silently" }
  /** Apply the operation, but return a response of the wrong type. */
  | { readonly kind: "apply-and-garble" }
  | { readonly kind: "ignore" };

/** A fake node that serves a store over real gRPC, with faults that tests can script. */
export class FakeNode {
  readonly store: FakeStore;
  /** Every session message received, hellos included. */
  readonly requests: SessionRequest[] = [];
  readonly watches: FakeWatches;
  /** The session count that the node reports. */
  sessions = 1n;
  clusterSessions = 1n;
  leaderEndpoint = "";
  isLeader = false;
  /** Refuses every hello with this code. */
  refuseHello: ErrorCode | undefined;
  /** Delays welcomes until it resolves. The session is created first. */
  welcomeAfter: Promise<void> | undefined;
  /** Delays responses until it resolves. The operations are applied first. */
  answersAfter: Promise<void> | undefined;
  /** How the node responds to pings: normally, not at all, with an error, or like a version without them. */
  onPing: "serve" | "ignore" | "unsupported" | ErrorCode = "serve";
  /** False simulates a version without heartbeats. */
  hasHeartbeats = true;
  /** Every ping received. */
  readonly pings: PingRequest[] = [];
  /** Every keepalive received. */
  readonly keepAlives: KeepAliveRequest[] = [];
  /**
   * The node's history ID; requests with a different one are rejected. "" simulates a node without history
   * IDs.
   */
  historyId = "";
  onOperation: (operation: Operation) => OperationVerdict = () => ({ kind: "serve" });
  /** The endpoints returned by member list requests, and the number of such requests. */
  memberEndpoints: readonly string[] = [];
  memberListRequests = 0;
  /** The node's clock offset in milliseconds, positive if ahead. */
  clockAheadMs = 0;
  /** What the node reports about every caller's credentials, and the number of such requests. */
  identity = { enabled: false, user: "" };
  identityRequests = 0;
  port = 0;
  #server: Server | undefined;
  readonly #sessionCalls = new Set<SessionCall>();

  constructor(store = new FakeStore()) {
    this.store = store;
    this.watches = new FakeWatches(this);
  }

  get endpoint(): string {
    return `127.0.0.1:${this.port}`;
  }

  get hasQuorum(): boolean {
    return this.onPing === "serve";
  }

  get sessionStreams(): number {
    return this.#sessionCalls.size;
  }

  /** Listens, on the previous port if there was one. */
  async start(): Promise<this> {
    // Leave channelz enabled: without it, grpc-js's forceShutdown does not close open connections.
    const server = new Server();
    const connect: handleBidiStreamingCall<SessionRequest, SessionReply> = (call) => this.#connect(call);
    const watch: handleBidiStreamingCall<WatchRequest, WatchReply> = (call) => this.watches.serve(call);
    const get: handleUnaryCall<GetRequest, GetResponse> = (call, done) => {
      const operation = { case: "get" as const, value: call.request };
      const verdict = this.onOperation({ $typeName: "quorate.v1.Operation", sequence: 0n, operation });
      if (verdict.kind === "ignore") return;
      if (verdict.kind === "answer") {
        done({ code: status.UNAVAILABLE, details: "scripted", metadata: trailer(verdict.code) });
        return;
      }
      const result = this.store.apply(operation);
      if (result.case === "get") done(null, result.value);
    };
    const put: handleUnaryCall<PutRequest, PutResponse> = (call, done) => {
      const verdict = this.onOperation({
        $typeName: "quorate.v1.Operation",
        sequence: 0n,
        operation: { case: "put", value: call.request },
      });
      if (verdict.kind === "answer") {
        const error = { code: status.UNAVAILABLE, details: "scripted", metadata: trailer(verdict.code) };
        void Promise.resolve(verdict.after).then(() => done(error));
        return;
      }
      const result = this.store.apply({ case: "put", value: call.request });
      if (verdict.kind === "apply-silently") done({ code: status.UNAVAILABLE, details: "connection lost" });
      else if (result.case === "put") done(null, result.value);
    };
    const list: handleUnaryCall<ListRequest, ListResponse> = (call, done) => {
      const result = this.store.apply({ case: "list", value: call.request });
      if (result.case === "list") done(null, result.value);
      else if (result.case === "error") {
        const { code, message } = result.value;
        done({ code: status.OUT_OF_RANGE, details: message, metadata: trailer(code) });
      }
    };
    const keepAlive: handleUnaryCall<KeepAliveRequest, KeepAliveResponse> = ({ request }, done) => {
      this.keepAlives.push(request);
      const operation = { case: "keepAlive" as const, value: request };
      const verdict = this.onOperation({ $typeName: "quorate.v1.Operation", sequence: 0n, operation });
      if (verdict.kind === "answer") {
        done({ code: status.UNAVAILABLE, details: "scripted", metadata: trailer(verdict.code) });
        return;
      }
      const result = this.store.apply(operation);
      if (verdict.kind === "serve" && result.case === "keepAlive") done(null, result.value);
    };
    // Responds like a real server, so that the client does not consider the node unreachable.
    const refuse: handleUnaryCall<unknown, never> = (_call, done) => {
      const metadata = trailer(ErrorCode.MEMBERSHIP_REFUSED);
      done({ code: status.FAILED_PRECONDITION, details: "the fake does not do that", metadata });
    };
    const outcome: handleUnaryCall<OutcomeRequest, OutcomeResponse> = ({ request }, done) =>
      done(null, this.store.outcome(request.sessionId, request.sequence));
    const leases: handleUnaryCall<LeasesRequest, LeasesResponse> = ({ request: { after, limit } }, done) => {
      const ids = [...this.store.leases.keys()].filter((id) => id > after).sort((a, b) => Number(a - b));
      done(null, {
        $typeName: "quorate.v1.LeasesResponse",
        leases: ids.slice(0, Number(limit)).map((leaseId) => ({
          $typeName: "quorate.v1.LeaseInfo",
          shared: false,
          leaseId,
          grantedTtlMs: this.store.leases.get(leaseId) ?? 0n,
          session: this.store.sessions.has(leaseId),
          keyCount: 0n,
          user: "",
          address: "",
          remainingMs: 0n,
        })),
        more: ids.length > limit,
      });
    };
    const nodeStatus: handleUnaryCall<StatusRequest, StatusResponse> = (_call, done) => {
      done(null, this.#status());
    };
    const session = grpcServiceDefinition(SessionService);
    server.addService(
      { connect: session.connect, outcome: session.outcome },
      { connect, outcome: this.#bound(outcome) },
    );
    const lease = grpcServiceDefinition(LeaseService);
    server.addService(
      { leases: lease.leases, keepAlive: lease.keepAlive },
      { leases: this.#bound(leases), keepAlive: this.#bound(keepAlive) },
    );
    server.addService({ watch: grpcServiceDefinition(WatchService).watch }, { watch });
    const kv = grpcServiceDefinition(KVService);
    server.addService(
      { get: kv.get, put: kv.put, list: kv.list },
      { get: this.#bound(get), put: this.#bound(put), list: this.#bound(list) },
    );
    const members: handleUnaryCall<MembersRequest, MembersResponse> = (_call, done) => {
      this.memberListRequests += 1;
      done(null, { $typeName: "quorate.v1.MembersResponse", members: this.#members() });
    };
    const ping: handleUnaryCall<PingRequest, PingResponse> = ({ request }, done) => {
      this.pings.push(request);
      const { onPing } = this;
      if (onPing === "serve") done(null, { $typeName: "quorate.v1.PingResponse", clients: this.sessions });
      else if (onPing === "unsupported") done({ code: status.UNIMPLEMENTED });
      else if (onPing !== "ignore") done({ code: status.UNAVAILABLE, metadata: trailer(onPing) });
    };
    const {
      ping: pingMethod,
      status: statusMethod,
      members: membersMethod,
      ...changes
    } = grpcServiceDefinition(ClusterService);
    server.addService(
      { status: statusMethod, members: membersMethod, ping: pingMethod },
      { status: nodeStatus, members: this.#bound(members), ping: this.#bound(ping) },
    );
    const stat: handleUnaryCall<StatRequest, StatResponse> = (call, done) =>
      done(null, this.store.stat(call.request.path));
    const { stat: statMethod, ...quotas } = grpcServiceDefinition(SpaceService);
    server.addService({ stat: statMethod }, { stat: this.#bound(stat) });
    const whoAmI: handleUnaryCall<WhoAmIRequest, WhoAmIResponse> = (_call, done) => {
      this.identityRequests += 1;
      done(null, {
        $typeName: "quorate.v1.WhoAmIResponse",
        roles: [],
        administrator: false,
        ...this.identity,
      });
    };
    const { whoAmI: whoAmIMethod, ...administration } = grpcServiceDefinition(AuthService);
    server.addService({ whoAmI: whoAmIMethod }, { whoAmI: this.#bound(whoAmI) });
    for (const service of [changes, quotas, administration, { history: kv.history }]) {
      server.addService(
        service,
        Object.fromEntries(Object.keys(service).map((name) => [name, this.#bound(refuse)])),
      );
    }
    this.port = await new Promise<number>((resolve, reject) => {
      server.bindAsync(`127.0.0.1:${this.port}`, ServerCredentials.createInsecure(), (error, port) =>
        error === null ? resolve(port) : reject(error),
      );
    });
    this.#server = server;
    return this;
  }

  stop(): void {
    this.#server?.forceShutdown();
    this.#server = undefined;
    this.watches.stop();
    this.#sessionCalls.clear();
  }

  breakSessions(): void {
    for (const call of this.#sessionCalls)
      call.emit("error", { code: status.UNAVAILABLE, details: "broken" });
  }

  /** Stops reading the open session streams. */
  pauseSessions(): void {
    for (const call of this.#sessionCalls) call.pause();
  }

  /** The operations received, in order, including retries. */
  get operations(): Operation[] {
    return this.requests.flatMap((request) => request.operations);
  }

  #connect(call: SessionCall): void {
    this.#sessionCalls.add(call);
    let sessionId = 0n;
    call.on("error", () => this.#sessionCalls.delete(call));
    call.on("cancelled", () => this.#sessionCalls.delete(call));
    const late: Promise<void>[] = [];
    let [inFlight, isStandingBy, hasAnswered] = [0, false, false];
    const respond = (results: OperationResult[]): void => {
      inFlight -= results.length;
      hasAnswered = true;
      call.write(reply(results, ""));
    };
    sendHeartbeats(
      call,
      () => {
        const hasRequests = inFlight > 0;
        const isStuck = hasRequests && !hasAnswered && !this.isLeader;
        hasAnswered = false;
        if (!this.hasHeartbeats || !(hasRequests || isStandingBy)) return undefined;
        return { hasQuorum: this.hasQuorum, hasRequests, isStuck };
      },
      (heartbeat) => call.write({ ...reply([], ""), heartbeat }),
    );
    call.on("end", async () => {
      this.#sessionCalls.delete(call);
      await Promise.all(late);
      call.end();
    });
    call.on("data", (request: SessionRequest) => {
      this.requests.push(request);
      if (request.hello !== undefined) {
        const asked = request.hello.sessionId;
        const refusal =
          this.refuseHello ??
          (this.isForeignHistory(request.hello.historyId) ? ErrorCode.HISTORY_CHANGED : undefined) ??
          (asked !== 0n && !this.store.sessions.has(asked) ? ErrorCode.SESSION_EXPIRED : undefined);
        if (refusal !== undefined) {
          const details = `refused: ${ErrorCode[refusal]}`;
          call.emit("error", { code: status.FAILED_PRECONDITION, details, metadata: trailer(refusal) });
          return;
        }
        sessionId = asked === 0n ? this.store.createSession(request.hello.ttlMs) : asked;
        const welcome = this.#welcome(sessionId);
        if (this.welcomeAfter === undefined) call.write(welcome);
        else void this.welcomeAfter.then(() => call.write(welcome));
        return;
      }
      if (request.close) {
        this.store.endLease(sessionId);
        this.#sessionCalls.delete(call);
        call.end();
        return;
      }
      inFlight += request.operations.length;
      isStandingBy = request.standby === true;
      const results: OperationResult[] = [];
      for (const operation of request.operations) {
        const { sequence } = operation;
        const verdict = this.onOperation(operation);
        const result = this.#resultOf(verdict, sessionId, operation);
        if (result === undefined) continue;
        const answer: OperationResult = { $typeName: "quorate.v1.OperationResult", sequence, result };
        const after = verdict.kind === "answer" ? verdict.after : undefined;
        if (after === undefined) results.push(answer);
        else late.push(after.then(() => respond([answer])));
      }
      if (results.length === 0) return;
      if (this.answersAfter === undefined) respond(results);
      else late.push(this.answersAfter.then(() => respond(results)));
    });
  }

  /** Announces the leader's endpoint on every stream. */
  announceLeader(endpoint: string): void {
    this.leaderEndpoint = endpoint;
    for (const call of this.#sessionCalls) call.write(reply([], endpoint));
  }

  /** Tells every stream that the node is about to stop. */
  announceStop(): void {
    for (const call of this.#sessionCalls) call.write({ ...reply([], ""), stopping: true });
  }

  announceSessions(sessions: bigint): void {
    for (const call of this.#sessionCalls)
      call.write({ ...reply([], ""), sessions, clusterSessions: sessions });
  }

  #resultOf(verdict: OperationVerdict, sessionId: bigint, operation: Operation): Result | undefined {
    switch (verdict.kind) {
      case "serve":
        return this.store.run(sessionId, operation);
      case "answer":
        return { case: "error", value: wireError(verdict.code) };
      case "apply-silently":
        this.store.run(sessionId, operation);
        return undefined;
      case "apply-and-garble":
        this.store.run(sessionId, operation);
        return { case: "keepAlive", value: { $typeName: "quorate.v1.KeepAliveResponse", ttlsMs: [] } };
      case "ignore":
        return undefined;
    }
  }

  /** Whether the request's history ID differs from the node's. */
  isForeignHistory(named: string): boolean {
    return this.historyId !== "" && named !== "" && named !== this.historyId;
  }

  /**
   * Like a real server, rejects unary calls with another history ID, and adds the node's ID to its responses.
   */
  #bound<Request, Response>(handler: handleUnaryCall<Request, Response>): handleUnaryCall<Request, Response> {
    return (call, done) => {
      if (this.isForeignHistory(call.metadata.get("quorate-history")[0]?.toString() ?? "")) {
        const metadata = trailer(ErrorCode.HISTORY_CHANGED);
        done({ code: status.FAILED_PRECONDITION, details: "another history", metadata });
        return;
      }
      if (this.historyId !== "") {
        const metadata = new Metadata();
        metadata.set("quorate-history", this.historyId);
        call.sendMetadata(metadata);
      }
      handler(call, done);
    };
  }

  #welcome(sessionId: bigint): SessionReply {
    return {
      ...reply([], ""),
      historyId: this.historyId,
      welcome: {
        $typeName: "quorate.v1.SessionWelcome",
        sessionId,
        ttlMs: this.store.leases.get(sessionId) ?? 0n,
        node: `node-${this.port}`,
        leaderEndpoint: this.leaderEndpoint,
        sessions: this.sessions,
        clusterSessions: this.clusterSessions,
        heartbeats: this.hasHeartbeats,
      },
    };
  }

  #members(): MembersResponse["members"] {
    return this.memberEndpoints.map((clientEndpoint, index) => ({
      $typeName: "quorate.v1.Member",
      memberId: BigInt(index + 1),
      name: `node-${index}`,
      peerAddress: "",
      clientEndpoint,
      zone: "",
      learner: false,
      leader: index === 0,
      format: 0,
    }));
  }

  #status(): StatusResponse {
    return {
      $typeName: "quorate.v1.StatusResponse",
      name: `node-${this.port}`,
      memberId: 255n,
      clusterId: 1n,
      endpoint: this.endpoint,
      role: Role.LEADER,
      term: 3n,
      leaderId: 255n,
      revision: BigInt(this.store.revision),
      compactedRevision: 0n,
      appliedIndex: 9n,
      commitIndex: 9n,
      stateHash: "0000000000000000",
      version: "test",
      keyCount: BigInt(this.store.entries.size),
      leaseCount: BigInt(this.store.leases.size),
      logFirstIndex: 1n,
      watchCount: 0n,
      unheard: false,
      stalled: false,
      unreadyReason: "",
      conflicting: false,
      diskLow: false,
      memoryLow: false,
      historyId: this.historyId,
      timeMs: BigInt(Date.now() + this.clockAheadMs),
    };
  }
}

function reply(results: OperationResult[], leaderEndpoint: string): SessionReply {
  return { $typeName: "quorate.v1.SessionReply", results, leaderEndpoint, endpoints: [], historyId: "" };
}
