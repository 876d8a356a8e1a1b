import type { Http2Session } from "node:http2";
import type { Metadata, ServerUnaryCall } from "@grpc/grpc-js";
import { metadataNames } from "#proto";
import { bearerToken, type Credentials } from "../../operations/auth/credentials.ts";
import { type PresentedSecret, presentedSecret } from "../../operations/session-secret.ts";
import { connectionOf } from "./direct-writes.ts";

/** The part of a gRPC call that carries credentials. */
export type CallWithCredentials = Pick<ServerUnaryCall<unknown, unknown>, "metadata" | "getAuthContext">;

/** Extracts the credentials of a gRPC call. */
export function credentialsOf(call: CallWithCredentials): Credentials {
  return {
    token: bearerToken(call.metadata.get("authorization")[0]?.toString()),
    certificateName: () => certificateNameOf(call),
  };
}

/**
 * The name in each connection's certificate, which takes longer to parse than a get takes to serve. HTTP/2
 * forbids renegotiation, so the certificate cannot change. Its revocation closes the connection, and the
 * user's permissions are looked up for each call.
 */
const certificateNames = new WeakMap<Http2Session, string | undefined>();

/** Returns the common name from the client's certificate, or undefined if there is none. */
export function certificateNameOf(call: CallWithCredentials): string | undefined {
  const connection = connectionOf(call);
  if (connection === undefined) return undefined;
  if (!certificateNames.has(connection)) {
    const name: unknown = call.getAuthContext().sslPeerCertificate?.subject?.CN;
    certificateNames.set(connection, typeof name === "string" ? name : undefined);
  }
  return certificateNames.get(connection);
}

/**
 * Reads the session secret from a call's metadata.
 * @throws RequestError if the secret is too long.
 */
export function secretIn(metadata: Metadata): PresentedSecret {
  return presentedSecret(metadata.get(metadataNames.sessionSecret)[0]?.toString() ?? "");
}
