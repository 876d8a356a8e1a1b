import type { handleUnaryCall, ServerUnaryCall } from "@grpc/grpc-js";
import { problemOf } from "../../operations/errors.js";
import { toGrpcError } from "./errors.js";

/** A unary call that a function answers. What it throws is the call's error. */
export function answered<Request, Response>(
  answer: (call: ServerUnaryCall<Request, Response>) => Promise<Response>,
): handleUnaryCall<Request, Response> {
  return (call, callback) => {
    answer(call).then(
      (response) => callback(null, response),
      (thrown: unknown) => callback(toGrpcError(problemOf(thrown))),
    );
  };
}
