import type { handleUnaryCall } from "@grpc/grpc-js";
import { type OutcomeRequest, type OutcomeResponse, Verdict, type Written } from "#proto";
import type { Failure } from "../../node/failure.ts";
import { type Problem, problemOf, RequestError } from "../../operations/errors.ts";
import type { Operations } from "../../operations/operations.ts";
import type { PresentedSecret } from "../../operations/session-secret.ts";
import { type ErrorResult, isWithdrawn, type Result } from "../../state-machine/index.ts";
import { secretIn } from "../grpc/credentials.ts";
import { callerOf } from "../grpc/guarded-server.ts";
import { toGrpcError, toWireError } from "./errors.ts";
import { safeInteger, toSessionId } from "./requests.ts";
import { toResponse } from "./responses/responses.ts";

/** The outcome of a mutation, or why it is not known. */
export type OutcomeReply =
  | { readonly kind: "found"; readonly response: Written<OutcomeResponse> }
  | { readonly kind: "failed"; readonly problem: Problem };

/**
 * Creates the handler that looks up the outcome of a mutation after its client has stopped waiting for it.
 */
export function outcomeCall(
  operations: Pick<Operations, "queryOutcome">,
): handleUnaryCall<OutcomeRequest, Written<OutcomeResponse>> {
  return (call, callback) => {
    const caller = { user: callerOf(call).user, secret: secretIn(call.metadata) };
    findOutcome(operations, caller, call.request, (reply) => {
      if (reply.kind === "found") callback(null, reply.response);
      else callback(toGrpcError(reply.problem));
    });
  };
}

/** Queries the cluster for a mutation's outcome. `done` is called once. */
export function findOutcome(
  operations: Pick<Operations, "queryOutcome">,
  { user, secret }: { readonly user: string; readonly secret: PresentedSecret },
  request: OutcomeRequest,
  done: (reply: OutcomeReply) => void,
): void {
  try {
    const sessionId = toSessionId(request.sessionId);
    const sequence = safeInteger(request.sequence, "a sequence");
    if (sessionId === 0 || sequence === 0) {
      throw new RequestError(
        "INVALID_ARGUMENT",
        "an outcome query requires a session and a sequence number of at least 1",
      );
    }
    operations.queryOutcome(
      { user, secret, sessionId, sequence },
      (outcome) => done(replyTo(outcome, request.sequence)),
      (problem) =>
        done(problem.code === "SESSION_EXPIRED" ? found(Verdict.FORGOTTEN, {}) : { kind: "failed", problem }),
    );
  } catch (thrown) {
    done({ kind: "failed", problem: problemOf(thrown) });
  }
}

function replyTo(outcome: Result | Failure, sequence: bigint): OutcomeReply {
  if (outcome.kind === "failure") return { kind: "failed", problem: outcome };
  if (outcome.kind === "error") return replyToError(outcome);
  try {
    const result = toResponse(outcome);
    return found(Verdict.APPLIED, {
      result: { $typeName: "quorate.v1.OperationResult", sequence, result },
    });
  } catch (thrown) {
    return { kind: "failed", problem: problemOf(thrown) };
  }
}

/**
 * Converts an error result to an outcome. Apart from session errors, any error means that the mutation was
 * rejected or withdrawn, and so was not applied.
 */
function replyToError(error: ErrorResult): OutcomeReply {
  switch (error.code) {
    case "SESSION_EXPIRED":
    case "SEQUENCE_FORGOTTEN":
      return found(Verdict.FORGOTTEN, {});
    case "SESSION_FULL":
      // The query could not mark the mutation's sequence number as cancelled, so the mutation may still be
      // applied.
      return { kind: "failed", problem: error };
    default:
      return found(Verdict.NOT_APPLIED, isWithdrawn(error) ? {} : { refusal: toWireError(error) });
  }
}

function found(
  verdict: Verdict,
  what: Partial<Pick<Written<OutcomeResponse>, "result" | "refusal">>,
): OutcomeReply {
  return { kind: "found", response: { $typeName: "quorate.v1.OutcomeResponse", verdict, ...what } };
}
