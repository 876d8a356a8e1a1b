import { createSecureContext, type SecureContext, type SecureContextOptions } from "node:tls";
import { type ChannelCredentials, type ClientOptions, credentials } from "@grpc/grpc-js";
import { expectedServer } from "@quorate/proto";
import { InvalidArgument } from "../errors/quorate-error.js";
import { bearerInterceptor, type TokenSource } from "./bearer.js";

/** How the connections of a client are secured. */
export interface TlsOptions {
  /**
   * CA certificates (PEM) against which the servers' certificates are verified. Default: the CAs that Node.js
   * trusts.
   */
  readonly ca?: string | Uint8Array | undefined;
  /** The client's own certificate in PEM, with any intermediate certificates. Needs `key`. */
  readonly cert?: string | Uint8Array | undefined;
  /** The private key for `cert`, in PEM. */
  readonly key?: string | Uint8Array | undefined;
  /** The name that the servers' certificates must have, in place of the host of each endpoint. */
  readonly serverName?: string | undefined;
}

/** The gRPC credentials and options for a channel to an endpoint. */
export type ChannelSecurity = (endpoint: string) => {
  readonly credentials: ChannelCredentials;
  readonly options: Partial<ClientOptions>;
};

/**
 * Creates the channel security from the options of `connect`. Throws InvalidArgument if the certificate and
 * key do not match.
 */
export function channelSecurity(
  tls: boolean | TlsOptions | undefined,
  tokens?: TokenSource,
): ChannelSecurity {
  const connection = connectionSecurity(tls);
  if (tokens === undefined) return connection;
  const interceptors = [bearerInterceptor(tokens)];
  return (endpoint) => {
    const { credentials, options } = connection(endpoint);
    return { credentials, options: { ...options, interceptors } };
  };
}

function connectionSecurity(tls: boolean | TlsOptions | undefined): ChannelSecurity {
  if (tls === undefined || tls === false) {
    const plain = { credentials: credentials.createInsecure(), options: {} };
    return () => plain;
  }
  const { ca, cert, key, serverName } = tls === true ? {} : tls;
  if ((cert === undefined) !== (key === undefined)) {
    throw new InvalidArgument("connect: options.tls: cert and key must be given together");
  }
  const context = contextOf({
    ...(ca === undefined ? {} : { ca: Buffer.from(ca) }),
    ...(cert === undefined ? {} : { cert: Buffer.from(cert) }),
    ...(key === undefined ? {} : { key: Buffer.from(key) }),
  });
  return (endpoint) => {
    const { verify, options } = expectedServer(endpoint, serverName);
    return { credentials: credentials.createFromSecureContext(context, verify), options };
  };
}

function contextOf(certificates: SecureContextOptions): SecureContext {
  try {
    return createSecureContext(certificates);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new InvalidArgument(`connect: options.tls: ${reason}`, { cause });
  }
}
