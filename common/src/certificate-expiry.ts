import { X509Certificate } from "node:crypto";

/** Parses the certificates in a PEM text. */
export function certificatesOf(pem: string): X509Certificate[] {
  const texts = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return texts.map((text) => new X509Certificate(text));
}

/** When a certificate expires, in milliseconds since 1970. */
export function expiryOf({ validTo }: X509Certificate): number {
  return Date.parse(validTo);
}

/**
 * When the trusted CAs stop validating a certificate chain, in milliseconds since 1970; Infinity without CAs.
 * A CA that did not sign the chain is ignored, since a file may keep one that was rotated out. If none signed
 * it, they validate only the certificates of others, until the last of them expires.
 */
export function authorityExpiry(
  trusted: readonly X509Certificate[],
  chain: readonly X509Certificate[] = [],
): number {
  const expiries = chain.flatMap((certificate) => pathExpiries(certificate, trusted));
  return latestExpiry(expiries.length > 0 ? expiries : trusted.map(expiryOf));
}

/** The expiry of each path from a certificate's issuer to a root. A CA that was renewed gives several. */
function pathExpiries(certificate: X509Certificate, trusted: readonly X509Certificate[]): number[] {
  const issuers = trusted.filter((ca) => certificate.checkIssued(ca) && certificate.verify(ca.publicKey));
  const others = trusted.filter((ca) => !issuers.includes(ca));
  return issuers.map((ca) => Math.min(expiryOf(ca), latestExpiry(pathExpiries(ca, others))));
}

function latestExpiry(expiries: readonly number[]): number {
  return expiries.length === 0 ? Number.POSITIVE_INFINITY : Math.max(...expiries);
}
