import type { webcrypto } from "node:crypto";
import { isIP } from "node:net";

/** A certificate and its private key, in PEM. */
export interface Issued {
  readonly cert: string;
  readonly key: string;
}

/** The contents of a certificate to issue. */
export interface CertificateRequest {
  /** The name of the certificate's subject. */
  readonly name: string;
  /** The host names and IP addresses that the certificate covers. */
  readonly hosts: readonly string[];
  /** Whether the certificate authenticates a server, a client, or both. */
  readonly uses: readonly ("serverAuth" | "clientAuth")[];
  readonly days: number;
}

/** The algorithm for all keys and signatures. */
export const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;
/** A day in milliseconds. */
export const DAY_MS = 24 * 60 * 60 * 1_000;
/** How far certificates are backdated, in milliseconds, for machines whose clocks are behind. */
const CLOCK_MARGIN_MS = 60 * 60 * 1_000;

/** Loads the certificate library on demand. */
export async function library(): Promise<typeof import("@peculiar/x509")> {
  await import("reflect-metadata");
  return import("@peculiar/x509");
}

/** Creates a self-signed certificate authority. */
export async function makeAuthority(name: string, days: number): Promise<Issued> {
  const x509 = await library();
  const keys = await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: [{ CN: [name] }],
    keys,
    ...validFor(days),
    signingAlgorithm: algorithm,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { cert: pemText(certificate.toString("pem")), key: await keyText(keys.privateKey) };
}

/** Issues a certificate signed by an authority. */
export async function issue(authority: Issued, request: CertificateRequest): Promise<Issued> {
  const x509 = await library();
  const issuer = new x509.X509Certificate(authority.cert);
  const signingKey = await signingKeyOf(authority);
  const keys = await crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const names = request.hosts.map((value) => ({ type: isIP(value) === 0 ? "dns" : "ip", value }) as const);
  const certificate = await x509.X509CertificateGenerator.create({
    subject: [{ CN: [request.name] }],
    issuer: issuer.subject,
    publicKey: keys.publicKey,
    signingKey,
    ...validFor(request.days),
    signingAlgorithm: algorithm,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension(request.uses.map((use) => x509.ExtendedKeyUsage[use])),
      ...(request.hosts.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension(names)]),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  });
  return { cert: pemText(certificate.toString("pem")), key: await keyText(keys.privateKey) };
}

/** Imports the CA's private key for signing. */
export async function signingKeyOf(authority: Issued): Promise<webcrypto.CryptoKey> {
  const { PemConverter } = await library();
  const [der = new ArrayBuffer(0)] = PemConverter.decode(authority.key);
  return crypto.subtle.importKey("pkcs8", der, algorithm, false, ["sign"]);
}

function validFor(days: number): { readonly notBefore: Date; readonly notAfter: Date } {
  const nowMs = Date.now();
  return { notBefore: new Date(nowMs - CLOCK_MARGIN_MS), notAfter: new Date(nowMs + days * DAY_MS) };
}

async function keyText(key: webcrypto.CryptoKey): Promise<string> {
  const { PemConverter } = await library();
  return pemText(PemConverter.encode(await crypto.subtle.exportKey("pkcs8", key), "PRIVATE KEY"));
}

/** Formats PEM text for writing to a file. */
export function pemText(pem: string): string {
  return `${pem.trimEnd()}\n`;
}
