import { apiBounds } from "../../bounds.ts";
import { responseTooLarge } from "../errors.ts";

/** @throws EtcdError if a message of `length` bytes is too large for any gRPC client. */
export function checkMessageLength(length: number): void {
  if (length <= apiBounds.grpcResponseBytesMax) return;
  const message = `the response exceeds gRPC's limit of ${apiBounds.grpcResponseBytesMax} bytes: use a limit, or RangeStream`;
  throw responseTooLarge({ message });
}
