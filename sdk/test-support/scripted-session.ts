import { create } from "@bufbuild/protobuf";
import { type ServerDuplexStream, status } from "@grpc/grpc-js";
import {
  grpcServiceDefinition,
  type Operation,
  type OperationResult,
  type SessionHello,
  type SessionReply,
  type SessionRequest,
  SessionRequestSchema,
  SessionService,
  type SessionWelcome,
  wireErrorCode,
} from "#proto";
import { sendHeartbeats } from "./scripted-heartbeats.ts";
import type { OperationVerdict, ScriptedNode } from "./scripted-node.ts";
import type { UpstreamCall } from "./upstream.ts";
import { trailer, wireError } from "./wire-errors.ts";

const { connect } = grpcServiceDefinition(SessionService);
const emptyReply: SessionReply = {
  $typeName: "quorate.v1.SessionReply",
  results: [],
  leaderEndpoint: "",
  endpoints: [],
  historyId: "",
};
const garbled: OperationResult["result"] = {
  case: "keepAlive",
  value: { $typeName: "quorate.v1.KeepAliveResponse", ttlsMs: [] },
};

/** A session stream of a scripted node. It relays messages to and from the server, as the script allows. */
export class ScriptedSession {
  readonly call: ServerDuplexStream<SessionRequest, SessionReply>;
  readonly #node: ScriptedNode;
  readonly #upstream: UpstreamCall<SessionRequest>;
  /** What to do with the result of each operation that the server is executing, by sequence number. */
  readonly #forwarded = new Map<
    bigint,
    { kind: OperationVerdict["kind"]; after: Promise<void> | undefined }
  >();
  readonly #delayed: Promise<unknown>[] = [];
  #sessionId = 0n;
  #welcomeAfter: Promise<void> | undefined;
  #inFlight = 0;
  #hasAnswered = false;
  #isStandingBy = false;
  #isClosing = false;

  constructor(node: ScriptedNode, call: ScriptedSession["call"], onEnd: () => void) {
    this.#node = node;
    this.call = call;
    this.#upstream = node.upstream.stream(connect, call.metadata, {
      onReply: (reply) => this.#relay(reply),
      onEnd: async (error) => {
        onEnd();
        if (error !== undefined) return call.emit("error", error);
        if (!this.#isClosing) await Promise.all(this.#delayed);
        return call.end();
      },
    });
    for (const event of ["error", "cancelled", "end"]) {
      call.on(event, () => {
        onEnd();
        this.#upstream.end();
      });
    }
    call.on("data", (request: SessionRequest) => this.#receive(request));
    sendHeartbeats(
      call,
      () => {
        const hasRequests = this.#inFlight > 0;
        const isStuck = hasRequests && !this.#hasAnswered && !node.isLeader;
        this.#hasAnswered = false;
        if (!(hasRequests || this.#isStandingBy)) return undefined;
        return { hasQuorum: node.hasQuorum, hasRequests, isStuck };
      },
      (heartbeat) => this.send({ heartbeat }),
    );
  }

  send(fields: Partial<SessionReply>): void {
    if (!this.call.writableEnded) this.call.write({ ...emptyReply, ...fields });
  }

  /** Has the server execute operations in this stream's session, also after the stream has ended. */
  deliver(operations: Operation[]): Promise<void> {
    return new Promise((resolve, reject) => {
      const late = this.#node.upstream.stream(connect, this.call.metadata, {
        onReply: ({ welcome }) => {
          if (welcome === undefined) return;
          late.write(create(SessionRequestSchema, { operations }));
          late.end();
        },
        onEnd: (error) => (error === undefined ? resolve() : reject(new Error(error.details))),
      });
      late.write(create(SessionRequestSchema, { hello: { sessionId: this.#sessionId } }));
    });
  }

  #receive(request: SessionRequest): void {
    this.#node.requests.push(request);
    if (request.hello !== undefined) {
      this.#greet(request, request.hello);
      return;
    }
    this.#inFlight += request.operations.length;
    this.#isStandingBy = request.standby === true;
    this.#isClosing ||= request.close;
    const operations = request.operations.filter((operation) => this.#isForwarded(operation));
    this.#upstream.write({ ...request, operations });
  }

  #greet(request: SessionRequest, hello: SessionHello): void {
    const { refuseHello, welcomeAfter, upstream } = this.#node;
    if (refuseHello !== undefined) {
      const details = `refused: ${wireErrorCode(refuseHello)}`;
      this.call.emit("error", { code: status.FAILED_PRECONDITION, details, metadata: trailer(refuseHello) });
      return;
    }
    this.#welcomeAfter = welcomeAfter;
    const historyId = upstream.translate(hello.historyId);
    this.#upstream.write({ ...request, hello: { ...hello, historyId, heartbeats: false } });
  }

  /** Carries out the script's verdict on an operation. */
  #isForwarded(operation: Operation): boolean {
    const { sequence } = operation;
    const verdict = this.#node.onOperation(operation);
    const { answersAfter } = this.#node;
    if (verdict.kind === "ignore") return false;
    if (verdict.kind !== "answer") {
      this.#forwarded.set(sequence, { kind: verdict.kind, after: answersAfter });
      return true;
    }
    const result = { case: "error" as const, value: wireError(verdict.code) };
    this.#respond(
      [{ $typeName: "quorate.v1.OperationResult", sequence, result }],
      verdict.after ?? answersAfter,
    );
    return false;
  }

  /** The server's endpoints and session counts are not relayed, since the script sets those of its node. */
  #relay({ welcome, results }: SessionReply): void {
    if (welcome !== undefined) this.#welcome(welcome);
    const prompt: OperationResult[] = [];
    for (const result of results) {
      const { kind, after } = this.#forwarded.get(result.sequence) ?? {};
      this.#forwarded.delete(result.sequence);
      this.#node.results.push(result);
      if (kind === "apply-silently") continue;
      const shown = kind === "apply-and-garble" ? { ...result, result: garbled } : result;
      if (after === undefined) prompt.push(shown);
      else this.#respond([shown], after);
    }
    if (prompt.length > 0) this.#respond(prompt, undefined);
  }

  #welcome(real: SessionWelcome): void {
    this.#sessionId = real.sessionId;
    const { name, leaderEndpoint, sessions, clusterSessions, historyId } = this.#node;
    const welcome = {
      ...real,
      node: name,
      leaderEndpoint,
      sessions,
      clusterSessions,
      heartbeats: true,
    };
    if (this.#welcomeAfter === undefined) this.send({ welcome, historyId });
    else void this.#welcomeAfter.then(() => this.send({ welcome, historyId }));
  }

  #respond(results: OperationResult[], after: Promise<void> | undefined): void {
    if (after !== undefined) {
      this.#delayed.push(after.then(() => this.#respond(results, undefined)));
      return;
    }
    this.#inFlight -= results.length;
    this.#hasAnswered = true;
    this.send({ results });
  }
}
