/** The credentials of a call. Identities forwarded in other headers are ignored. */
export interface Credentials {
  /** Undefined if no token was sent; "" if it is malformed. */
  readonly token: string | undefined;
  /**
   * The common name in the certificate of the client's connection; undefined without one. It may fail once
   * the connection has ended.
   */
  readonly certificateName: () => string | undefined;
}

/** The token in an `authorization` header. */
export function bearerToken(authorization: string | undefined): string | undefined {
  if (authorization === undefined) return undefined;
  return /^Bearer (\S+)$/i.exec(authorization)?.[1] ?? "";
}
