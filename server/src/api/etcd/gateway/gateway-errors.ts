import { STATUS_CODES } from "node:http";
import { status } from "@grpc/grpc-js";
import type { EtcdError } from "../errors.ts";

/** Maps gRPC status codes to HTTP statuses, as etcd's gateway does. */
const httpStatuses: Readonly<Partial<Record<status, number>>> = {
  [status.CANCELLED]: 408,
  [status.INVALID_ARGUMENT]: 400,
  [status.DEADLINE_EXCEEDED]: 504,
  [status.NOT_FOUND]: 404,
  [status.ALREADY_EXISTS]: 409,
  [status.PERMISSION_DENIED]: 403,
  [status.UNAUTHENTICATED]: 401,
  [status.RESOURCE_EXHAUSTED]: 429,
  [status.FAILED_PRECONDITION]: 400,
  [status.ABORTED]: 409,
  [status.OUT_OF_RANGE]: 400,
  [status.UNIMPLEMENTED]: 501,
  [status.UNAVAILABLE]: 503,
};

export function httpStatusOf({ code }: EtcdError): number {
  return httpStatuses[code] ?? 500;
}

/** Builds the body of an error response. Older clients read `error` and newer ones read `message`. */
export function errorBody({ code, message }: EtcdError): object {
  return { error: message, code, message };
}

/** The final message of a failed stream, in a form that both older and newer clients read. */
export function streamErrorBody(error: EtcdError): object {
  const { code, message } = error;
  const http = httpStatusOf(error);
  return { error: { grpc_code: code, http_code: http, message, http_status: STATUS_CODES[http], code } };
}
