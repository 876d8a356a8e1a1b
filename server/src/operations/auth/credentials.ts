/** The credentials of a call. Identities forwarded in other headers are ignored. */
export interface Credentials {
  /** Undefined if no token was sent; "" if it is malformed. */
  readonly token: string | undefined;
  /**
   * Returns the common name from the client's certificate, or undefined if there is none. May fail after the
   * connection has closed.
   */
  readonly certificateName: () => string | undefined;
}

/** Extracts the token from an `authorization` header. */
export function bearerToken(authorization: string | undefined): string | undefined {
  if (authorization === undefined) return undefined;
  return /^Bearer (\S+)$/i.exec(authorization)?.[1] ?? "";
}

/**
 * Caches a connection's certificate name on first use. Once the connection has closed, gRPC reports no
 * certificate or throws, and an exception in a read callback would stop the node.
 */
export function withCachedCertificate({ token, certificateName }: Credentials): Credentials {
  let isCached = false;
  let name: string | undefined;
  return {
    token,
    certificateName: () => {
      if (!isCached) name = certificateName();
      isCached = true;
      return name;
    },
  };
}
