import type { handleUnaryCall, Metadata, ServerUnaryCall } from "@grpc/grpc-js";
import type { ExactlyOnce, Operation } from "@quorate/proto";
import type { TraceParent } from "../../node/traces/tracer.js";
import { problemOf, RequestError } from "../../operations/errors.js";
import type { Operations } from "../../operations/operations.js";
import type { Origin } from "../../operations/origin.js";
import { secretIn } from "../grpc/credentials.js";
import { clientOf } from "../grpc/guarded-server.js";
import type { Answer } from "./answers/responses.js";
import { toGrpcError } from "./errors.js";
import { carryOut } from "./operation-call.js";
import { toSessionId, wholeNumber } from "./requests.js";

type Case = Exclude<Operation["operation"]["case"], undefined>;
type RequestOf<Name extends Case> = Extract<Operation["operation"], { case: Name }>["value"];
type Response = Exclude<Answer, { case: "error" | undefined }>["value"];

/** A unary call that does what the session stream's operation of the same name does. */
export function unary<Name extends Case>(
  operations: Operations,
  name: Name,
): handleUnaryCall<RequestOf<Name>, Response> {
  return (call: ServerUnaryCall<RequestOf<Name>, Response>, callback) => {
    try {
      const operation = { case: name, value: call.request } as Operation["operation"];
      carryOut(operations, operation, originOf(call, operations), (answer) => {
        if ("code" in answer) callback(toGrpcError(answer));
        else if (answer.case !== undefined && answer.case !== "error") callback(null, answer.value);
      });
    } catch (thrown) {
      callback(toGrpcError(problemOf(thrown)));
    }
  };
}

/** @throws RequestError for an invalid session or sequence. */
function originOf(call: ServerUnaryCall<object, unknown>, { observers }: Operations): Origin {
  const client = clientOf(call);
  const parent = observers.tracer === undefined ? undefined : parentOf(call.metadata);
  const once = (call.request as { exactlyOnce?: ExactlyOnce }).exactlyOnce;
  const secret = secretIn(call.metadata);
  if (once === undefined) return { client, secret, parent };
  const sessionId = toSessionId(once.sessionId);
  const sequence = wholeNumber(once.sequence, "a sequence");
  const lowestPending = wholeNumber(once.lowestPending, "a lowest pending sequence");
  if (sessionId === 0 || sequence === 0) {
    throw new RequestError("INVALID_ARGUMENT", "exactly_once needs a session and a sequence from 1");
  }
  return { client, sessionId, sequence, lowestPending, secret, parent };
}

/** The client's span; undefined if it sent none. */
function parentOf(metadata: Metadata): TraceParent | undefined {
  const traceparent = metadata.get("traceparent").join();
  return traceparent === "" ? undefined : { traceparent, tracestate: metadata.get("tracestate").join() };
}
