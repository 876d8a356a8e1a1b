import type { handleUnaryCall, Metadata, ServerUnaryCall } from "@grpc/grpc-js";
import type { ExactlyOnce, Operation } from "#proto";
import type { TraceParent } from "../../node/traces/tracer.ts";
import { errorOf, problemOf, RequestError } from "../../operations/errors.ts";
import type { Operations } from "../../operations/operations.ts";
import type { Client, Origin } from "../../operations/origin.ts";
import { noSecret } from "../../operations/session-secret.ts";
import { secretIn } from "../grpc/credentials.ts";
import { clientOf } from "../grpc/guarded-server.ts";
import { toGrpcError } from "./errors.ts";
import type { UnaryCall } from "./method.ts";
import { execute } from "./operation-call.ts";
import { safeInteger, toSessionId } from "./requests.ts";
import type { OpResponse } from "./responses/responses.ts";

type Case = Exclude<Operation["operation"]["case"], undefined>;
type RequestOf<Name extends Case> = Extract<Operation["operation"], { case: Name }>["value"];
type Response = Exclude<OpResponse, { case: "error" | undefined }>["value"];
type ResponseOf<Name extends Case> = Extract<OpResponse, { case: Name }>["value"];

/** Creates the unary equivalent of the session stream operation with the same name. */
export function unary<Name extends Case>(
  operations: Operations,
  name: Name,
): handleUnaryCall<RequestOf<Name>, Response> {
  return (call: ServerUnaryCall<RequestOf<Name>, Response>, callback) => {
    try {
      const operation = { case: name, value: call.request } as Operation["operation"];
      const parent = operations.observers.tracer === undefined ? undefined : parentOf(call.metadata);
      const origin = originOf(call.request, clientOf(call), secretIn(call.metadata), parent);
      execute(operations, operation, origin, (response) => {
        if ("code" in response) callback(toGrpcError(response));
        else if (response.case !== undefined && response.case !== "error") callback(null, response.value);
      });
    } catch (thrown) {
      callback(toGrpcError(problemOf(thrown)));
    }
  };
}

/** Like {@link unary}, but as a transport-independent method for the console. */
export function operationMethod<Name extends Case>(
  operations: Operations,
  name: Name,
): (call: UnaryCall<RequestOf<Name>>) => Promise<ResponseOf<Name>> {
  return ({ request, client }) =>
    new Promise<unknown>((resolve, reject) => {
      const operation = { case: name, value: request } as Operation["operation"];
      execute(operations, operation, originOf(request, client, noSecret, undefined), (response) => {
        if ("code" in response) reject(errorOf(response));
        else resolve(response.value);
      });
    }) as Promise<ResponseOf<Name>>;
}

/** @throws RequestError for an invalid session or sequence. */
function originOf(
  request: object,
  client: Client,
  secret: Origin["secret"],
  parent: Origin["parent"],
): Origin {
  const once = (request as { exactlyOnce?: ExactlyOnce }).exactlyOnce;
  if (once === undefined) return { client, secret, parent };
  const sessionId = toSessionId(once.sessionId);
  const sequence = safeInteger(once.sequence, "a sequence");
  const lowestPending = safeInteger(once.lowestPending, "a lowest pending sequence");
  if (sessionId === 0 || sequence === 0) {
    throw new RequestError(
      "INVALID_ARGUMENT",
      "exactly_once requires a session and a sequence number of at least 1",
    );
  }
  return { client, sessionId, sequence, lowestPending, secret, parent };
}

/** Returns the client's parent span, or undefined if it sent none. */
function parentOf(metadata: Metadata): TraceParent | undefined {
  const traceparent = metadata.get("traceparent").join();
  return traceparent === "" ? undefined : { traceparent, tracestate: metadata.get("tracestate").join() };
}
