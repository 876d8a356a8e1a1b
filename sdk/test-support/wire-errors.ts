import { Metadata } from "@grpc/grpc-js";
import { ErrorCode, type Error as WireError } from "@quorate/proto";

/** An error in the server's wire format. */
export function wireError(code: ErrorCode, message = ErrorCode[code] ?? "error"): WireError {
  return { $typeName: "quorate.v1.Error", code, message, revision: 0n, retryAfterMs: 0n };
}

/** The trailers of a call that fails with this code. */
export function trailer(code: ErrorCode): Metadata {
  const metadata = new Metadata();
  metadata.set("quorate-error", ErrorCode[code] ?? "INTERNAL");
  return metadata;
}
