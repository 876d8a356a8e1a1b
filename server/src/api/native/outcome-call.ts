import type { handleUnaryCall } from "@grpc/grpc-js";
import { type OutcomeRequest, type OutcomeResponse, Verdict, type Written } from "@quorate/proto";
import { bounds } from "../../bounds.js";
import type { Failure } from "../../node/failure.js";
import type { Node } from "../../node/node.js";
import { errorOf, type Problem, problemOf, RequestError } from "../../operations/errors.js";
import { checkSession, refusalOfQuestion, type ShownSecret } from "../../operations/session-secret.js";
import {
  type ErrorResult,
  isWithdrawn,
  type Result,
  type StateMachine,
  withdrawal,
} from "../../state-machine/index.js";
import { secretIn } from "../grpc/credentials.js";
import { callerOf } from "../grpc/guarded-server.js";
import { answered } from "./answered.js";
import { toAnswer } from "./answers/responses.js";
import { toWireError } from "./errors.js";
import { toSessionId, wholeNumber } from "./requests.js";

// The query goes through the log as a withdrawal with the mutation's sequence number. It returns the result
// of the mutation or, if there is none, takes its place.
//
// Invariant: once the query is answered, the outcome of the mutation cannot change. A copy of the mutation
// that is still in transit comes later in the log, and finds a result there. Reading the stored results could
// not guarantee that.

/** The parts of a node that the query needs. */
export type AskedNode = Pick<Node, "submit" | "read"> & {
  readonly machine: Pick<StateMachine, "leaseWithoutKeys" | "auth">;
};

/** The outcome of a mutation, or why it cannot be told. */
export type Told =
  | { readonly kind: "told"; readonly response: Written<OutcomeResponse> }
  | { readonly kind: "failed"; readonly problem: Problem };

/** The call that returns the outcome of a mutation that its client gave up waiting for. */
export function outcomeCall(node: AskedNode): handleUnaryCall<OutcomeRequest, Written<OutcomeResponse>> {
  return answered(async (call) => {
    const caller = { user: callerOf(call).user, secret: secretIn(call.metadata) };
    const answer = await new Promise<Told>((done) => tellOutcome(node, caller, call.request, done));
    if (answer.kind === "told") return answer.response;
    throw errorOf(answer.problem);
  });
}

/** Asks the cluster. `done` is called once. */
export function tellOutcome(
  node: AskedNode,
  { user, secret }: { readonly user: string; readonly secret: ShownSecret },
  request: OutcomeRequest,
  done: (answer: Told) => void,
): void {
  try {
    const sessionId = toSessionId(request.sessionId);
    const sequence = wholeNumber(request.sequence, "a sequence");
    if (sessionId === 0 || sequence === 0) {
      throw new RequestError("INVALID_ARGUMENT", "an outcome is that of a session and a sequence from 1");
    }
    checkSession(node, sessionId, secret, refusalOfQuestion, (refusal) => {
      // To other users the state machine treats the session as non-existent. They would be told that the
      // mutation will never be applied.
      const stranger = node.machine.auth.refusalOfLease(user, sessionId);
      const problem = refusal ?? stranger ?? problemOfDistance(node, sessionId, sequence);
      if (problem !== undefined) {
        done(problem.code === "SESSION_EXPIRED" ? told(Verdict.FORGOTTEN, {}) : { kind: "failed", problem });
        return;
      }
      // `lowestPending` is 0, as the query acknowledges no results: only the client knows which ones it still
      // waits for.
      const command = { user, sessionId, sequence, lowestPending: 0, fence: undefined, body: withdrawal };
      node.submit(command, (outcome) => done(answerTo(outcome, request.sequence)));
    });
  } catch (thrown) {
    done({ kind: "failed", problem: problemOf(thrown) });
  }
}

function problemOfDistance({ machine }: AskedNode, sessionId: number, sequence: number): Problem | undefined {
  const lowest = machine.leaseWithoutKeys(sessionId)?.session?.lowestPending ?? 1;
  if (sequence <= lowest + bounds.outcomeAheadMax) return undefined;
  return new RequestError(
    "INVALID_ARGUMENT",
    `session ${sessionId} is far from sequence ${sequence}: it waits for results from ${lowest} on`,
  );
}

function answerTo(outcome: Result | Failure, sequence: bigint): Told {
  if (outcome.kind === "failure") return { kind: "failed", problem: outcome };
  if (outcome.kind === "error") return answerToRefusal(outcome);
  try {
    const result = toAnswer(outcome);
    return told(Verdict.APPLIED, {
      result: { $typeName: "quorate.v1.OperationResult", sequence, result },
    });
  } catch (thrown) {
    return { kind: "failed", problem: problemOf(thrown) };
  }
}

/**
 * Except for errors of the session, every refusal is that of the mutation itself or of the withdrawal in its
 * place.
 */
function answerToRefusal(refusal: ErrorResult): Told {
  switch (refusal.code) {
    case "SESSION_EXPIRED":
    case "SEQUENCE_FORGOTTEN":
      return told(Verdict.FORGOTTEN, {});
    case "SESSION_FULL":
      // Nothing took the mutation's place, so it may still be applied.
      return { kind: "failed", problem: refusal };
    default:
      return told(Verdict.NOT_APPLIED, isWithdrawn(refusal) ? {} : { refusal: toWireError(refusal) });
  }
}

function told(verdict: Verdict, what: Partial<Pick<Written<OutcomeResponse>, "result" | "refusal">>): Told {
  return { kind: "told", response: { $typeName: "quorate.v1.OutcomeResponse", verdict, ...what } };
}
