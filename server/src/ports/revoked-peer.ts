import { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import type { RevocationLists } from "./revocation-lists.ts";

/** The other side's certificate without its issuers. Parsing it is slow. */
const leaves = new WeakMap<TLSSocket, X509Certificate | undefined>();
/** The same with the issuers that it sent, which Node.js reports only once. */
const chains = new WeakMap<TLSSocket, X509Certificate | undefined>();

/**
 * Returns the other side's certificate if it is revoked.
 *
 * Node.js never frees the issuers that `getPeerX509Certificate` reports, about 5 kB each, so they are read
 * only if no configured CA signed the certificate. `getPeerCertificate(true)` is no substitute: it may omit a
 * revoked issuer.
 */
export function revokedCertificateOf(
  socket: TLSSocket,
  revocations: RevocationLists,
): X509Certificate | undefined {
  if (revocations.count === 0) return undefined;
  if (!leaves.has(socket)) {
    const raw = socket.getPeerCertificate()?.raw;
    leaves.set(socket, raw && new X509Certificate(raw));
  }
  const leaf = leaves.get(socket);
  if (leaf === undefined || revocations.revokes(leaf)) return leaf;
  if (revocations.hasIssuerOf(leaf)) return undefined;
  if (!chains.has(socket)) chains.set(socket, socket.getPeerX509Certificate());
  const chain = chains.get(socket);
  return chain !== undefined && revocations.revokes(chain) ? leaf : undefined;
}
