import { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import type { RevocationLists } from "./revocation-lists.js";

/** The other side's certificate without its issuers. Parsing it is slow. */
const leaves = new WeakMap<TLSSocket, X509Certificate | undefined>();
/** The same with the issuers that it sent, which Node.js reports only once. */
const chains = new WeakMap<TLSSocket, X509Certificate | undefined>();

/** The most certificates whose verified chains are remembered. Beyond that, the oldest is read again. */
const VERIFIED_CHAINS_MAX = 4_096;
/** A chain that has led to a trusted CA, by the fingerprint of its first certificate. */
const verifiedChains = new Map<string, X509Certificate>();

/**
 * Returns the other side's certificate if it is revoked.
 *
 * Node.js never frees the issuers that `getPeerX509Certificate` reports, about 5 kB each, so they are read
 * only if no configured CA signed the certificate, and no valid chain is known for it.
 * `getPeerCertificate(true)` is no substitute: it may omit a revoked issuer.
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
  const known = verifiedChains.get(leaf.fingerprint256);
  if (known !== undefined && !revocations.revokes(known)) return undefined;
  // The other side may have got a new issuer for the same certificate. A resumed session reports no issuer.
  const presented = chainOf(socket);
  const chain = presented?.issuerCertificate === undefined ? known : presented;
  if (chain === undefined) return undefined;
  if (socket.authorized) verifiedChains.set(leaf.fingerprint256, chain);
  const [oldest = ""] = verifiedChains.keys();
  if (verifiedChains.size > VERIFIED_CHAINS_MAX) verifiedChains.delete(oldest);
  return revocations.revokes(chain) ? leaf : undefined;
}

function chainOf(socket: TLSSocket): X509Certificate | undefined {
  if (!chains.has(socket)) chains.set(socket, socket.getPeerX509Certificate());
  return chains.get(socket);
}
