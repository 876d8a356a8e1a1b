import type { handleBidiStreamingCall, ServerDuplexStream } from "@grpc/grpc-js";
import {
  grpcServiceDefinition,
  type SessionHello,
  type SessionRequest,
  SessionService,
  type SessionWelcome,
  type SizeLimits,
  type StreamHeartbeat,
} from "#proto";
import { overloaded, stopping } from "../../node/failure.ts";
import type { Caller, Callers } from "../../operations/auth/callers.ts";
import { type Problem, problemOf, RequestError } from "../../operations/errors.ts";
import type { Limiter } from "../../operations/limits/limiters.ts";
import { requestLimitsOf } from "../../operations/limits/mutation-limits.ts";
import type { Reservation } from "../../operations/limits/response-memory.ts";
import { LoadSource, printableName } from "../../operations/load-source.ts";
import type { NodeInfo } from "../../operations/node-info.ts";
import type { Operations } from "../../operations/operations.ts";
import type { Client } from "../../operations/origin.ts";
import type { LostRevisions } from "../../operations/sessions/lost-revisions.ts";
import { apiBounds } from "../bounds.ts";
import { secretIn } from "../grpc/credentials.ts";
import { onRequestBytes, pingClient } from "../grpc/direct-writes.ts";
import { callerOf, type ServiceServer } from "../grpc/guarded-server.ts";
import { toGrpcError } from "./errors.ts";
import type { Heartbeats, WaitingStream } from "./heartbeats.ts";
import { boundToHistory, problemOfHistory } from "./history-binding.ts";
import { OpenSessions } from "./open-sessions.ts";
import { execute } from "./operation-call.ts";
import { outcomeCall } from "./outcome-call.ts";
import { toSessionId } from "./requests.ts";
import { SessionIntake } from "./session-intake.ts";
import { type Reply, SessionReplies } from "./session-replies.ts";

type Call = ServerDuplexStream<SessionRequest, Reply>;

/** Milliseconds without a completed operation after which a follower reports a stream as stalled. */
const STALLED_MS = 1_000;

/** The parts of a node that a session stream needs. */
type SessionNode = Pick<
  NodeInfo,
  "name" | "leaderEndpoint" | "memberEndpoints" | "valueBytesMax" | "onLeadershipChange" | "onStop"
> & { readonly status: Pick<NodeInfo["status"], "role"> };

/**
 * Adds the session service to a gRPC server. Returns its open streams.
 */
export function addSessionService(
  server: ServiceServer,
  node: SessionNode,
  operations: Operations,
  callers: Callers,
  lostRevisions: LostRevisions,
  heartbeats: Heartbeats,
): OpenSessions {
  const sessions = new OpenSessions();
  const connect: handleBidiStreamingCall<SessionRequest, Reply> = (call) => {
    new SessionCall(call, node, operations, sessions, callers, lostRevisions, heartbeats);
  };
  const { connect: stream, outcome } = grpcServiceDefinition(SessionService);
  server.addService(
    { connect: { ...stream }, outcome: { ...outcome } },
    { connect, outcome: boundToHistory(operations.state, outcomeCall(operations)) },
  );
  return sessions;
}

/** One session stream. It may end at any time without ending the session or cancelling its operations. */
class SessionCall implements Client, WaitingStream {
  readonly #call: Call;
  readonly #node: SessionNode;
  readonly #operations: Operations;
  readonly #sessions: OpenSessions;
  readonly #lostRevisions: LostRevisions;
  readonly #caller: Caller;
  readonly user: string;
  readonly address: string;
  readonly limiter: Limiter;
  source: LoadSource;
  readonly backlog: SessionIntake;
  lowestPending = 0;
  readonly #unsubscribe: () => void;
  #sessionId = 0;
  #ttlMs = 0;
  #nextRenewalMs = 0;
  /** `draining`: the client sends no more, and waits for the remaining responses. */
  #state: "new" | "opening" | "open" | "draining" | "closed" = "new";
  #inFlight = 0;
  #isClosing = false;
  readonly #replies: SessionReplies;
  /** Undefined if the hello did not request heartbeats. */
  #heartbeats: Heartbeats | undefined;
  /** Whether a part of an incomplete message has arrived since the last heartbeat. */
  #isReceiving = false;
  #isStandingBy = false;
  /** When the stream last sent results, or stopped being idle. */
  #progressAtMs = 0;
  #reportedValueBytesMax = 0;
  #reportedSessions = 0;
  #reportedClusterSessions = 0;
  #leaderEndpoint = "";
  #memberEndpoints: readonly string[] = [];

  constructor(
    call: Call,
    node: SessionNode,
    operations: Operations,
    sessions: OpenSessions,
    callers: Callers,
    lostRevisions: LostRevisions,
    heartbeats: Heartbeats,
  ) {
    this.#heartbeats = heartbeats;
    this.#call = call;
    this.#lostRevisions = lostRevisions;
    this.#sessions = sessions;
    this.#caller = callerOf(call);
    this.user = this.#caller.user;
    this.address = call.getPeer();
    this.limiter = callers.limiters.of(this.user, this.address);
    this.source = new LoadSource(this.user, this.address, this.#caller.application);
    this.#node = node;
    this.#operations = operations;
    this.backlog = new SessionIntake(call, () => this.#renewIfDue());
    const stream = {
      write: (reply: Reply, sent: () => void) => call.write(reply, sent),
      pause: () => this.backlog.pause(),
      resume: () => this.backlog.resume(),
    };
    const sent = (): void => {
      this.#progressAtMs = performance.now();
      if (this.#state === "draining" && this.#inFlight === 0) this.#end();
    };
    this.#replies = new SessionReplies(stream, operations.state, this.limiter.unsentBytes, sent, () =>
      this.backlog.reportQueuedMs(),
    );
    const forgetLeadership = node.onLeadershipChange(() => this.#sendEndpoints());
    const forgetStop = node.onStop(() => this.#fail(stopping));
    const forgetCaller = callers.whileOpen(() => {
      const problem = callers.problemOf(this.#caller);
      if (problem !== undefined) this.#fail(problem);
    });
    const forgetDismissal = sessions.onDismissal(() => {
      if (this.#state === "open") this.#replies.notify({ stopping: true });
    });
    sessions.opened();
    this.#unsubscribe = () => {
      forgetCaller();
      forgetDismissal();
      forgetLeadership();
      forgetStop();
      sessions.left(this.#sessionId, this.address);
      sessions.closed();
    };
    call.on("data", (request: SessionRequest) => this.#receive(request));
    call.on("end", () => this.#drain());
    call.on("close", () => this.#ended());
    call.on("cancelled", () => this.#ended());
    call.on("error", () => this.#ended());
  }

  get recheck(): Caller["recheck"] {
    return this.#caller.recheck;
  }

  get isGone(): boolean {
    return this.#state === "closed";
  }

  whenWritable(read: () => void): void {
    this.#replies.whenWritable(read);
  }

  keepUntilSent(memory: Reservation): void {
    this.#replies.keepUntilSent(memory);
  }

  heartbeatState(): ReturnType<WaitingStream["heartbeatState"]> {
    const hasRequests = this.#inFlight > 0 || this.#isReceiving;
    this.#isReceiving = false;
    if (this.#state !== "open" || !(hasRequests || this.#isStandingBy)) return undefined;
    // Reads wait while their client downloads earlier responses, or for memory.
    if (this.#call.writableLength > 0 || this.limiter.isAwaitingMemory(this.address))
      this.#progressAtMs = performance.now();
    const isSlow = this.#inFlight > 0 && performance.now() - this.#progressAtMs >= STALLED_MS;
    // A follower can confirm reads while the writes that it forwards are lost. A slow leader slows all.
    return { hasRequests, stalled: isSlow && this.#node.status.role !== "leader" };
  }

  sendHeartbeat(heartbeat: StreamHeartbeat, sent: () => void): void {
    this.#call.write(
      {
        $typeName: "quorate.v1.SessionReply",
        results: [],
        leaderEndpoint: "",
        endpoints: [],
        historyId: "",
        heartbeat,
      },
      sent,
    );
  }

  #receive(request: SessionRequest): void {
    if (this.#state === "closed" || this.#state === "draining") return;
    if (request.hello !== undefined) {
      if (request.operations.length > 0 || request.close) this.#fail(helloRequired);
      else this.#greet(request.hello);
      return;
    }
    if (this.#state !== "open") {
      this.#fail(helloRequired);
      return;
    }
    if (request.operations.length > apiBounds.sessionBatchOperationsMax) {
      this.#fail(
        new RequestError(
          "TOO_LARGE",
          `a session message is limited to ${apiBounds.sessionBatchOperationsMax} operations`,
        ),
      );
      return;
    }
    const lowestPending = Number(request.lowestPending);
    if (!Number.isSafeInteger(lowestPending)) {
      this.#fail(badLowestPending);
      return;
    }
    this.lowestPending = lowestPending;
    this.#isReceiving = false;
    this.#isStandingBy = request.standby === true;
    if (this.#inFlight === 0) this.#progressAtMs = performance.now();
    this.#heartbeats?.start(this);
    for (const { sequence, operation, trace, after } of request.operations) {
      const number = Number(sequence);
      if (!(number >= 1 && Number.isSafeInteger(number))) {
        this.#replies.reply(sequence, badSequence);
        continue;
      }
      if (after !== undefined && after >= sequence) {
        this.#replies.reply(sequence, badPredecessor);
        continue;
      }
      // Keepalives are never rejected because of overload.
      if (this.#inFlight >= apiBounds.sessionInFlightMax && operation.case !== "keepAlive") {
        this.#replies.reply(sequence, streamFull);
        continue;
      }
      this.#inFlight++;
      execute(
        this.#operations,
        operation,
        {
          client: this,
          sessionId: this.#sessionId,
          sequence: number,
          lowestPending,
          after: after === undefined ? undefined : Number(after),
          parent: trace,
        },
        (response) => {
          this.#inFlight--;
          this.#replies.reply(sequence, response);
        },
      );
    }
    if (request.close) {
      this.#close();
      return;
    }
    this.#operations.acknowledge({ user: this.user, sessionId: this.#sessionId, lowestPending });
    this.#updateCounts();
    if (this.#valueBytesMax !== this.#reportedValueBytesMax && this.#state === "open")
      this.#replies.notify({ sizeLimits: this.#reportLimits() });
  }

  /** Renews the session in place of its client, and as often. The next renewal makes up for a failure. */
  #renewIfDue(): void {
    const nowMs = performance.now();
    if (this.#state !== "open" || nowMs < this.#nextRenewalMs) return;
    this.#nextRenewalMs = nowMs + this.#ttlMs / 3;
    const sessionId = this.#sessionId;
    // A backlog can outlast a frozen client by many TTLs.
    pingClient(this.#call, () =>
      this.#operations.keepAlive({ client: this, sessionId }, [sessionId], () => undefined),
    );
  }

  /**
   * Sends updated session counts if they have changed significantly. Clients use the counts to spread out
   * their reconnects.
   */
  #updateCounts(): void {
    const isStale =
      hasDrifted(this.#reportedSessions, this.#sessions.count) ||
      hasDrifted(this.#reportedClusterSessions, this.#operations.state.sessionCount);
    if (isStale && this.#state === "open") this.#replies.notify(this.#reportCounts());
  }

  #reportCounts(): { readonly sessions: bigint; readonly clusterSessions: bigint } {
    this.#reportedSessions = this.#sessions.count;
    this.#reportedClusterSessions = this.#operations.state.sessionCount;
    return {
      sessions: BigInt(this.#reportedSessions),
      clusterSessions: BigInt(this.#reportedClusterSessions),
    };
  }

  // ---- Opening and closing ----

  #greet(hello: SessionHello): void {
    if (this.#state !== "new") {
      this.#fail(
        new RequestError(
          "INVALID_ARGUMENT",
          "hello must be sent only once, in the first message of a stream",
        ),
      );
      return;
    }
    this.#state = "opening";
    if (hello.client !== undefined)
      this.source = new LoadSource(this.user, this.address, printableName(hello.client.application));
    if (!hello.heartbeats) this.#heartbeats = undefined;
    else
      onRequestBytes(this.#call, () => {
        this.#isReceiving = true;
        this.#heartbeats?.start(this);
      });
    try {
      // Checked before the session is looked up: in another history its id may belong to another session.
      const problem = problemOfHistory(this.#operations.state, hello.historyId);
      if (problem !== undefined) throw problem;
      const opening = this.#operations.sessionOpening({
        client: this,
        secret: secretIn(this.#call.metadata),
        clientInfo: hello.client,
        seenRevision: hello.historyId === "" ? 0 : Number(hello.seenRevision),
        lostRevisions: this.#lostRevisions,
        isWanted: () => this.#state === "opening",
        opened: (id, ttlMs) => this.#welcome(id, ttlMs),
        failed: (failure) => this.#fail(failure),
        holdMs: hello.holdMs ?? 0,
        held: (nextMs) => this.#reportNoQuorum(nextMs),
      });
      opening.begin(toSessionId(hello.sessionId), hello.ttlMs);
    } catch (thrown) {
      this.#fail(problemOf(thrown));
    }
  }

  #reportNoQuorum(nextMs: number): void {
    const heartbeat = { nextMs, noQuorum: true, hasRequests: true, stalled: false };
    this.sendHeartbeat({ $typeName: "quorate.v1.StreamHeartbeat", ...heartbeat }, () => undefined);
  }

  #welcome(sessionId: number, ttlMs: number): void {
    if (this.#state !== "opening") return;
    this.#state = "open";
    this.#sessionId = sessionId;
    this.#ttlMs = ttlMs;
    this.#sessions.joined(sessionId, this.address);
    this.#leaderEndpoint = this.#node.leaderEndpoint;
    this.#memberEndpoints = this.#node.memberEndpoints;
    const welcome: SessionWelcome = {
      $typeName: "quorate.v1.SessionWelcome",
      sessionId: BigInt(sessionId),
      ttlMs: BigInt(ttlMs),
      node: this.#node.name,
      leaderEndpoint: this.#leaderEndpoint,
      ...this.#reportCounts(),
      ...(this.#heartbeats && { heartbeats: true }),
    };
    const dismissal = this.#sessions.isDismissed && { stopping: true };
    this.#replies.notify({
      welcome,
      endpoints: [...this.#memberEndpoints],
      sizeLimits: this.#reportLimits(),
      ...dismissal,
    });
  }

  /** This node's own limit counts too: while an operator raises it node by node, it may apply at any moment. */
  get #valueBytesMax(): number {
    return Math.max(this.#operations.state.requestLimits.valueBytesMax, this.#node.valueBytesMax ?? 0);
  }

  #reportLimits(): SizeLimits {
    const { valueBytesMax, requestBytesMax } = requestLimitsOf({ valueBytesMax: this.#valueBytesMax });
    this.#reportedValueBytesMax = valueBytesMax;
    return {
      $typeName: "quorate.v1.SizeLimits",
      valueBytesMax: BigInt(valueBytesMax),
      requestBytesMax: BigInt(requestBytesMax),
    };
  }

  /** Tells the client if the leader or the members have changed. */
  #sendEndpoints(): void {
    if (this.#state !== "open") return;
    const { leaderEndpoint, memberEndpoints } = this.#node;
    const leader = leaderEndpoint === this.#leaderEndpoint ? "" : leaderEndpoint;
    const members = memberEndpoints === this.#memberEndpoints ? [] : [...memberEndpoints];
    this.#leaderEndpoint = leaderEndpoint;
    this.#memberEndpoints = memberEndpoints;
    // The client forgets the size limits at a change of leader.
    if (leader !== "") this.#reportedValueBytesMax = 0;
    if (leader !== "" || members.length > 0)
      this.#replies.notify({ leaderEndpoint: leader, endpoints: members });
  }

  #close(): void {
    // Ignore duplicate close requests: they are exempt from load shedding, and could fill the queue.
    if (this.#isClosing) return;
    this.#isClosing = true;
    // This reply counts as in flight, like any response: the client may half-close the stream right after
    // this request.
    this.#inFlight++;
    this.#operations.closeSession(this, this.#sessionId, (outcome) => {
      this.#inFlight--;
      if (outcome.kind === "failure") this.#fail(outcome);
      else this.#end();
    });
  }

  #drain(): void {
    if (this.#state === "closed") return;
    this.#state = "draining";
    if (this.#inFlight === 0) this.#end();
  }

  #end(): void {
    if (this.#state === "closed") return;
    this.#replies.flush();
    this.#ended();
    this.#call.end();
  }

  #fail(problem: Problem): void {
    if (this.#state === "closed") return;
    this.#ended();
    this.#call.emit("error", toGrpcError(problem));
  }

  #ended(): void {
    if (this.#state === "closed") return;
    this.#state = "closed";
    this.#unsubscribe();
    this.#replies.close();
  }
}

/** Whether a count has changed by more than an eighth, and by more than a few sessions. */
function hasDrifted(reported: number, current: number): boolean {
  return Math.abs(current - reported) > Math.max(8, reported / 8);
}

const streamFull = overloaded("operations in flight on this stream", apiBounds.sessionInFlightMax);
const badLowestPending = new RequestError("INVALID_ARGUMENT", "lowest_pending must be below 2^53");
const badPredecessor = new RequestError("INVALID_ARGUMENT", "after must be below the sequence number");
const badSequence = new RequestError(
  "INVALID_ARGUMENT",
  "a sequence number must be at least 1 and below 2^53",
);

const helloRequired = new RequestError(
  "INVALID_ARGUMENT",
  "operations arrived before the session was established: send hello and wait for the welcome",
);
