import type { Metadata, ServerUnaryCall } from "@grpc/grpc-js";
import { metadataNames } from "@quorate/proto";
import { bearerToken, type Credentials } from "../../operations/auth/credentials.js";
import { type PresentedSecret, presentedSecret } from "../../operations/session-secret.js";

/** The part of a gRPC call that carries credentials. */
export type CallWithCredentials = Pick<ServerUnaryCall<unknown, unknown>, "metadata" | "getAuthContext">;

/** Extracts the credentials of a gRPC call. */
export function credentialsOf(call: CallWithCredentials): Credentials {
  return {
    token: bearerToken(call.metadata.get("authorization")[0]?.toString()),
    certificateName: () => certificateNameOf(call),
  };
}

/** Returns the common name from the client's certificate, or undefined if there is none. */
export function certificateNameOf(call: CallWithCredentials): string | undefined {
  const name: unknown = call.getAuthContext().sslPeerCertificate?.subject?.CN;
  return typeof name === "string" ? name : undefined;
}

/**
 * Reads the session secret from a call's metadata.
 * @throws RequestError if the secret is too long.
 */
export function secretIn(metadata: Metadata): PresentedSecret {
  return presentedSecret(metadata.get(metadataNames.sessionSecret)[0]?.toString() ?? "");
}
