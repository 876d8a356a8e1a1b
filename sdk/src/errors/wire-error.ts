import { status as grpcStatus, Metadata, type StatusObject } from "@grpc/grpc-js";
import {
  connectionProblem,
  ErrorCode,
  errorDefinitions,
  isWireErrorCode,
  metadataNames,
  rollbackMessage,
  type Error as WireError,
  type WireErrorCode,
  wireErrorCode,
} from "#proto";
import { type ErrorClass, type ErrorName, errorName } from "./error-class.ts";
import * as errors from "./quorate-error.ts";
import {
  Compacted,
  DeadlineExceeded,
  FutureRevision,
  HistoryChanged,
  Internal,
  InvalidArgument,
  Overloaded,
  QuorateError,
  Unavailable,
} from "./quorate-error.ts";

const errorTrailer = metadataNames.error;
const revisionTrailer = metadataNames.revision;
const retryTrailer = "grpc-retry-pushback-ms";

/** The codes whose errors carry a revision. */
type RevisionCode = "COMPACTED" | "FUTURE_REVISION" | "HISTORY_CHANGED";
type PlainCode = Exclude<WireErrorCode, RevisionCode>;

/** The error classes by name. Fails to compile if a code in `errorDefinitions` has no class. */
const classes: { readonly [Code in PlainCode as ErrorName<Code>]: ErrorClass<Code> } = errors;

/** The typed error for a server's error code. `revision` is the one sent with it, 0 for none. */
export function errorOfCode(
  code: WireErrorCode,
  message: string,
  revision: number,
  options?: ErrorOptions,
): QuorateError {
  if (code === "COMPACTED") return new Compacted(message, revision, options);
  if (code === "FUTURE_REVISION") return new FutureRevision(message, revision, options);
  if (code === "HISTORY_CHANGED") {
    // A node of 0.8.0 sends no revision with this code, so only its text tells that it has lost writes.
    const hasLostWrites = revision > 0 || message.includes(rollbackMessage);
    return new HistoryChanged(message, { ...options, hasLostWrites });
  }
  return new classes[errorName(code)](message, options);
}

/** Converts a protobuf Error message to a typed SDK error. */
export function errorOfWire({ code, message, revision, retryAfterMs }: WireError): QuorateError {
  const known = wireErrorCode(code);
  if (known === "OVERLOADED") return new Overloaded(message, { retryAfterMs: Number(retryAfterMs) });
  if (known !== undefined) return errorOfCode(known, message, Number(revision));
  // A newer server may know codes that this client does not.
  return new Internal(code === ErrorCode.UNSPECIFIED ? message : `error code ${code}: ${message}`);
}

function trailer(metadata: Metadata, name: string): string | undefined {
  return metadata.get(name)[0]?.toString();
}

/** How a gRPC call failed. */
export interface CallFailure {
  readonly error: QuorateError;
  /**
   * True if the error came from a Quorate server (it has the `quorate-error` trailer), so that an outcome of
   * "did not happen" is reliable. False for errors from gRPC itself, such as a broken connection.
   */
  readonly fromServer: boolean;
  /** Set if the server does not have the method, so that only another server can serve the call. */
  readonly isUnsupported?: true;
}

/** Converts a gRPC status and its trailers to a typed SDK error. */
export function failureOfStatus(
  status: Pick<StatusObject, "code" | "details" | "metadata">,
  endpoint: string,
): CallFailure {
  const code = trailer(status.metadata, errorTrailer);
  if (code === "OVERLOADED") {
    const retryAfterMs = Number(trailer(status.metadata, retryTrailer) ?? 0);
    return { error: new Overloaded(status.details, { retryAfterMs }), fromServer: true };
  }
  if (isWireErrorCode(code)) {
    const revision = Number(trailer(status.metadata, revisionTrailer) ?? 0);
    return { error: errorOfCode(code, status.details, revision), fromServer: true };
  }
  if (status.code === grpcStatus.UNIMPLEMENTED) {
    // An unimplemented method is rejected before it has any effect. Another node may implement it.
    const message = `${endpoint}: the server does not support this call: the node is too old, or this is not its client port`;
    return { error: new Unavailable(message), fromServer: true, isUnsupported: true };
  }
  const details = connectionProblem(status.details);
  const message = `${endpoint}: ${details || (grpcStatus[status.code] ?? `gRPC status ${status.code}`)}`;
  // Even REFUSED_STREAM proves nothing: HAProxy sends it for requests that it has already forwarded.
  return { error: errorOfGrpc(status.code, message), fromServer: false };
}

/**
 * Builds the gRPC status for a call that was not sent because of `error`. {@link failureOfStatus} converts
 * it back to an equivalent error.
 */
export function statusOf(error: unknown): StatusObject {
  const metadata = new Metadata();
  const code = error instanceof QuorateError && isWireErrorCode(error.code) ? error.code : "UNAVAILABLE";
  metadata.set(errorTrailer, code);
  const details = error instanceof Error ? error.message : String(error);
  return { code: grpcStatus[errorDefinitions[code].grpcStatus], details, metadata };
}

function errorOfGrpc(code: grpcStatus, message: string): QuorateError {
  switch (code) {
    case grpcStatus.INVALID_ARGUMENT:
      return new InvalidArgument(message);
    case grpcStatus.DEADLINE_EXCEEDED:
      return new DeadlineExceeded(message);
    case grpcStatus.RESOURCE_EXHAUSTED:
      return new Overloaded(message);
    case grpcStatus.CANCELLED:
    case grpcStatus.INTERNAL:
    case grpcStatus.UNAVAILABLE:
      // grpc-js reports a stream reset by a crashing server as INTERNAL or CANCELLED. Cancellation by the
      // caller is handled separately.
      return new Unavailable(message);
    default:
      return new Internal(message);
  }
}
