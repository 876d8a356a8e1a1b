import { Metadata, status } from "@grpc/grpc-js";
import { ErrorCode, errorDefinitions, metadataNames, type Error as WireError } from "#proto";
import type { Problem } from "../../operations/errors.ts";
import { statusDetails } from "../grpc/status-details.ts";

function retryAfterMsOf(problem: Problem): number | undefined {
  return "retryAfterMs" in problem ? problem.retryAfterMs : undefined;
}

/** Converts a problem to the error message used on session and watch streams. */
export function toWireError(problem: Problem): WireError {
  return {
    $typeName: "quorate.v1.Error",
    code: ErrorCode[problem.code],
    message: statusDetails(problem.message),
    revision: BigInt(problem.revision ?? 0),
    retryAfterMs: BigInt(retryAfterMsOf(problem) ?? 0),
  };
}

/** Converts a problem to the gRPC status that ends a unary call or a stream. */
export function toGrpcError(problem: Problem): { code: status; details: string; metadata: Metadata } {
  const metadata = new Metadata();
  metadata.set(metadataNames.error, problem.code);
  if (problem.revision !== undefined && problem.revision !== 0) {
    metadata.set(metadataNames.revision, String(problem.revision));
  }
  const retryAfterMs = retryAfterMsOf(problem);
  // gRPC's built-in retries honour this trailer, so clients without the SDK also wait.
  if (retryAfterMs !== undefined) metadata.set("grpc-retry-pushback-ms", String(retryAfterMs));
  const details = statusDetails(problem.message);
  return { code: status[errorDefinitions[problem.code].grpcStatus], details, metadata };
}
