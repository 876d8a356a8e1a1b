import { Metadata } from "@grpc/grpc-js";
import { type ErrorCode, type Error as WireError, wireErrorCode } from "#proto";

/** An error in the server's wire format. */
export function wireError(code: ErrorCode, message = wireErrorCode(code) ?? "error"): WireError {
  return { $typeName: "quorate.v1.Error", code, message, revision: 0n, retryAfterMs: 0n };
}

/** The trailers of a call that fails with this code. */
export function trailer(code: ErrorCode): Metadata {
  const metadata = new Metadata();
  metadata.set("quorate-error", wireErrorCode(code) ?? "INTERNAL");
  return metadata;
}
