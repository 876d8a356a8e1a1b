/** Names of fields in gRPC metadata and trailers. */
export const metadataNames = {
  /** The Quorate error code of an error. */
  error: "quorate-error",
  /** The revision that an error is about, if any. */
  revision: "quorate-revision",
  /** In a request, the history ID that the client expects; in a response, the node's history ID. */
  history: "quorate-history",
  /** Proves that the caller owns the session named in the request. */
  sessionSecret: "quorate-session-secret",
} as const;
