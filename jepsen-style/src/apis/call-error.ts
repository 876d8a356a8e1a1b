import { status } from "@grpc/grpc-js";
import { QuorateError } from "#sdk";

/** The statuses with which etcd rejects a request without applying it. */
const REJECTIONS: ReadonlySet<status> = new Set([
  status.INVALID_ARGUMENT,
  status.NOT_FOUND,
  status.OUT_OF_RANGE,
  status.FAILED_PRECONDITION,
  status.RESOURCE_EXHAUSTED,
  status.PERMISSION_DENIED,
  status.UNAUTHENTICATED,
  status.UNIMPLEMENTED,
]);

/** A failed call of the etcd API. */
export class EtcdError extends Error {
  override readonly name = "EtcdError";
  /** The name of the gRPC status. */
  readonly code: string;
  /** Whether the request can have taken effect. */
  readonly outcome: "unknown" | "not-applied";

  /** `wasSent`: whether the request can have reached a server. */
  constructor(code: status, message: string, wasSent = true) {
    super(message);
    this.code = status[code];
    this.outcome = wasSent && !REJECTIONS.has(code) ? "unknown" : "not-applied";
  }
}

/** Whether a call of either API failed. Any other error is a bug in the suite. */
export function isCallError(error: unknown): error is QuorateError | EtcdError {
  return error instanceof QuorateError || error instanceof EtcdError;
}

/** A `catch` handler for calls that are allowed to fail. */
export function ignoreCallError(error: unknown): undefined {
  if (!isCallError(error)) throw error;
  return undefined;
}
