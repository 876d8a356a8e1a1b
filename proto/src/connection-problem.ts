/** The error of a connection without TLS that the other side closed before it sent anything. */
export const unansweredWithoutTls = "closed unanswered without TLS";

/** Patterns in the connection errors of grpc-js, and what they mean; the first match counts. */
const meanings: readonly (readonly [found: RegExp, meaning: string])[] = [
  [/ECONNREFUSED/, "connection refused: nothing listens on that port"],
  [/Name resolution failed|ENOTFOUND|EAI_AGAIN/, "unknown host"],
  [/EHOSTUNREACH|ENETUNREACH|ENETDOWN/, "no route to that host"],
  [/ETIMEDOUT/, "no answer from that host"],
  [/wrong version number/, "it speaks no TLS there, and the client does"],
  [
    new RegExp(unansweredWithoutTls),
    "it hung up without an answer: it is stopping, is down behind a proxy, or wants TLS. For TLS give --tls-ca and the like (in programs `tls`, between nodes --peer-tls-ca)",
  ],
  [/EMFILE|ENFILE/, "too many files are open here"],
  [/Protocol error/, "it speaks another protocol than gRPC: is it the port of something else?"],
  [/alert certificate required/, "it asks for a certificate, and was shown none"],
  [
    // A reset is what is left of the same when the server had not read all yet, as the first bytes after a
    // handshake.
    /Failed to connect|ECONNRESET|EPIPE/,
    "the connection was closed at once: it does not accept the certificate that it was shown, which may be revoked, or it is stopping",
  ],
  [/alert (?:unknown ca|.*certificate)/, "it does not accept the certificate that it was shown"],
];

/**
 * Explains why a connection failed, from the details of a gRPC status. Other details are returned without the
 * time and the notes that grpc-js adds.
 */
export function connectionProblem(details: string): string {
  if (/^No connection established|^Name resolution failed/.test(details)) {
    for (const [found, meaning] of meanings) if (found.test(details)) return meaning;
  }
  const reason = details
    .replace(/^No connection established\. Last error: (?:Error: )?/, "")
    .replace(/\.? ?Resolution note: .*$/, "")
    .replace(/ \(\d{4}-\d\d-\d\dT[\d:.]+Z\)$/, "");
  const isOfCertificate = reason !== details && /certificate/.test(reason);
  return isOfCertificate ? `its certificate is not accepted here: ${reason}` : reason;
}
