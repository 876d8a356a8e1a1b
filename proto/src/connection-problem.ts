/** The error text for a plaintext connection that the peer closed without sending any data. */
export const unansweredWithoutTls = "closed unanswered without TLS";

/**
 * A closed connection appears as a reset if the server had unread data, such as the first bytes after a
 * handshake. The reset can overtake the TLS alert that gives the reason.
 */
const CLOSED_AT_ONCE = /Failed to connect|ECONNRESET|EPIPE/;

/** Maps patterns in grpc-js connection errors to explanations. The first match wins. */
const meanings: readonly (readonly [found: RegExp, meaning: string, mayBeExpiry?: true])[] = [
  [/ECONNREFUSED/, "connection refused: nothing is listening on that port"],
  [/Name resolution failed|ENOTFOUND|EAI_AGAIN/, "unknown host"],
  [/EHOSTUNREACH|ENETUNREACH|ENETDOWN/, "no route to that host"],
  [/ETIMEDOUT/, "the connection to that host timed out"],
  [/wrong version number/, "the client uses TLS, but the server does not"],
  [
    new RegExp(unansweredWithoutTls),
    "the server closed the connection without responding: it is stopping, is down behind a proxy, or requires TLS. To use TLS, pass --tls-ca (`tls` in the SDK, --peer-tls-ca between nodes)",
  ],
  [/EMFILE|ENFILE/, "this process has too many open files"],
  [
    /Protocol error|alert no application protocol/,
    "the server does not speak gRPC: check that this is the right port",
  ],
  [/alert certificate required/, "the server requires a client certificate, but none was presented"],
  [
    CLOSED_AT_ONCE,
    "the connection was closed immediately: the server rejected the client certificate, which may be revoked, or it is stopping",
    true,
  ],
  [/alert (?:unknown ca|.*certificate)/, "the server rejected the client certificate", true],
];

/** How grpc-js reports the end of an established connection, depending on which side had unread data. */
const LOST = /^(?:Connection dropped|(?:Write error: )?(?:read|write) (?:ECONNRESET|EPIPE))$/;

/**
 * Explains a connection failure, given the details of a gRPC status. Unrecognized details are returned with
 * the timestamp and notes that grpc-js adds removed. `expiresMs` is when the client's certificate expires,
 * because a server does not say why it rejects one, or "none" if a TLS client has no certificate. It is
 * undefined if the client may not use TLS at all.
 */
export function connectionProblem(details: string, expiresMs?: number | "none"): string {
  if (/^No connection established|^Name resolution failed/.test(details)) {
    const [pattern, meaning, mayBeExpiry] = meanings.find(([found]) => found.test(details)) ?? [];
    if (pattern === CLOSED_AT_ONCE && expiresMs === "none")
      return "the connection was closed immediately: the server is stopping, or it requires a client certificate, but none was presented";
    if (pattern === CLOSED_AT_ONCE && expiresMs === undefined)
      return "the connection was closed immediately: the server is starting or stopping. If it uses TLS, it may have rejected the client certificate";
    if (mayBeExpiry && typeof expiresMs === "number" && expiresMs <= Date.now()) {
      return `the client certificate has expired (${new Date(expiresMs).toISOString()}): renew it. A running application gets the new one if \`tls\` is a function`;
    }
    if (meaning !== undefined) return meaning;
  }
  if (LOST.test(details)) return "the connection was lost";
  const reason = details
    .replace(/^No connection established\. Last error: (?:Error: )?/, "")
    .replace(/\.? ?Resolution note: .*$/, "")
    .replace(/ \(\d{4}-\d\d-\d\dT[\d:.]+Z\)$/, "");
  const isCertificateError = reason !== details && /certificate/.test(reason);
  return isCertificateError ? `the server's certificate was rejected: ${reason}` : reason;
}
